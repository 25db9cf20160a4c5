package io.mlog.cli.records;

import io.mlog.cli.terminal.Output;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.NewRecord;
import io.mlog.protocol.RecordHeader;
import io.mlog.protocol.RecordLine;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options that say what record a line becomes. */
final class RecordOptions {
    @Option(
            names = "--input",
            paramLabel = "plain|json",
            description =
                    "Input format (default: plain). json reads the objects that 'mlog consume"
                            + " --output json' prints: value or valueBase64, and optionally key or"
                            + " keyBase64, headers, partition and timestampMs. It also reads the"
                            + " output of 'kcat -J' and 'rpk topic consume'. Blank lines are skipped.")
    private Output input = Output.PLAIN;

    @Option(
            names = "--repartition",
            description =
                    "With --input json, ignore the partition field and choose the partition by"
                            + " key. Use it when the target topic has a different partition count.")
    private boolean repartition;

    @Option(
            names = {"-K", "--key-separator"},
            paramLabel = "TEXT",
            description =
                    "Separator between key and value; the first occurrence is used. Blank lines are skipped.")
    private Optional<String> keySeparator = Optional.empty();

    @Option(
            names = {"-k", "--key"},
            paramLabel = "TEXT",
            description = "Key for every record.")
    private Optional<String> key = Optional.empty();

    @Option(
            names = {"-H", "--header"},
            paramLabel = "NAME=VALUE",
            converter = Header.class,
            description = "Header to add to every record. Can be repeated.")
    private List<RecordHeader> headers = new ArrayList<>();

    @Option(
            names = {"-Z", "--tombstones"},
            description =
                    "Send an empty value as null (a tombstone), which deletes the key from a compacted topic. Requires --key or --key-separator.")
    private boolean tombstones;

    private boolean jsonKeys;

    /** Makes a separator inside a key's JSON, such as the colon of a field, part of the key. */
    void expectJsonKeys() {
        jsonKeys = true;
    }

    boolean hasKeys() {
        return isJson() || key.isPresent() || keySeparator.isPresent();
    }

    /** What is wrong with the options together; empty when nothing is. */
    Optional<String> fault() {
        boolean ofLine = keySeparator.isPresent() || key.isPresent() || !headers.isEmpty();
        if (isJson() && (ofLine || tombstones)) {
            return Optional.of(
                    "--input json reads keys, headers and tombstones from the input: remove --key, --key-separator, --header and --tombstones");
        }
        if (repartition && !isJson()) {
            return Optional.of("--repartition requires --input json");
        }
        if (keySeparator.filter(String::isEmpty).isPresent()) {
            return Optional.of("--key-separator must not be empty");
        }
        if (keySeparator.isPresent() && key.isPresent()) {
            return Optional.of("--key and --key-separator cannot be combined");
        }
        if (tombstones && keySeparator.isEmpty() && key.isEmpty()) {
            return Optional.of(
                    "--tombstones requires --key-separator or --key, because a tombstone deletes a key");
        }
        return Optional.empty();
    }

    /** Whether a line is an object, and not the bytes of a record. */
    boolean isJson() {
        return input == Output.JSON;
    }

    /** Whether a line is empty and deletes the key that is given for every record. */
    boolean isTombstone(Bytes line) {
        return tombstones && key.isPresent() && line.length() == 0;
    }

    /**
     * The record of a line, and the partition that the line names; empty for a blank line where
     * JSON or a key separator is expected.
     *
     * @throws IllegalArgumentException when the separator is missing
     * @throws io.mlog.model.MlogException when the JSON is no record
     */
    Optional<RecordLine> read(Bytes line) {
        if (keySeparator.isPresent()
                && isBlank(line)
                && !line.utf8().contains(keySeparator.get())) {
            return Optional.empty();
        }
        if (!isJson()) {
            return Optional.of(new RecordLine(OptionalInt.empty(), record(line)));
        }
        Optional<RecordLine> read = RecordLine.readFromAnyTool(line);
        return repartition
                ? read.map(each -> new RecordLine(OptionalInt.empty(), each.record()))
                : read;
    }

    static boolean isBlank(Bytes line) {
        for (int i = 0; i < line.length(); i++) {
            if (" \t\r".indexOf(line.array()[line.offset() + i]) < 0) {
                return false;
            }
        }
        return true;
    }

    private NewRecord record(Bytes line) {
        if (keySeparator.isPresent()) {
            String separator = keySeparator.get();
            NewRecord parted =
                    KeyedLine.split(
                                    line,
                                    separator.getBytes(StandardCharsets.UTF_8),
                                    jsonKeys ? KeyedLine.jsonLength(line) : 0)
                            .orElseThrow(() ->
                                    new IllegalArgumentException(
                                            "the key separator '%s' is missing"
                                                    .formatted(separator)));
            return headers.isEmpty() && !tombstones ? parted : whole(parted.key(), parted.value());
        }
        return key.isEmpty() && headers.isEmpty()
                ? NewRecord.of(line)
                : whole(key.map(Bytes::utf8).orElse(null), line);
    }

    private NewRecord whole(@Nullable Bytes ofKey, @Nullable Bytes value) {
        boolean deletes = tombstones && value != null && value.length() == 0;
        return new NewRecord(ofKey, deletes ? null : value, headers);
    }

    /** Reads one header. */
    static final class Header implements ITypeConverter<RecordHeader> {
        @Override
        public RecordHeader convert(String text) {
            int equals = text.indexOf('=');
            if (equals <= 0) {
                throw new TypeConversionException("'" + text + "' is not NAME=VALUE");
            }
            return new RecordHeader(
                    text.substring(0, equals), Bytes.utf8(text.substring(equals + 1)));
        }
    }
}
