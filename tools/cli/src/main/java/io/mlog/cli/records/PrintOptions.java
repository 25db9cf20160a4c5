package io.mlog.cli.records;

import io.mlog.cli.terminal.Output;
import io.mlog.client.AdminClient;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** The options that say how records are printed and decoded. */
final class PrintOptions {
    @Option(
            names = "--output",
            paramLabel = "plain|json",
            description =
                    "Output format. plain (default) prints each value on a line. json prints an"
                            + " object with partition, offset, timestampMs, key, value and headers."
                            + " With several topics or a pattern, the object also has topic.")
    private Optional<Output> output = Optional.empty();

    @Option(
            names = {"-f", "--format"},
            paramLabel = "TEXT",
            converter = FieldFormat.Converter.class,
            description =
                    "Template to print for each record, instead of --output. Fields: "
                            + FieldFormat.HELP
                            + ".")
    private Optional<FieldFormat> format = Optional.empty();

    @Option(
            names = "--decode",
            description =
                    "Print keys and values that have a schema ID as JSON. With --output json, add"
                            + " the fields decoded and decodedKey. This is the default of 'mlog"
                            + " consume' and 'mlog get' on a terminal.")
    private boolean decode;

    @Option(names = "--raw", description = "Print the stored bytes, also on a terminal.")
    private boolean raw;

    /** What is wrong with the options together; empty when nothing is. */
    Optional<String> fault() {
        if (format.isPresent() && output.isPresent()) {
            return Optional.of("--format and --output cannot be combined");
        }
        return decode && raw
                ? Optional.of("--decode and --raw cannot be combined")
                : Optional.empty();
    }

    /** A printer on standard output. */
    RecordPrinter printer(boolean severalTopics) {
        RecordForm form =
                format.<RecordForm>map(given -> given)
                        .orElseGet(() -> RecordForm.of(output.orElse(Output.PLAIN), severalTopics));
        return new RecordPrinter(new FileOutputStream(FileDescriptor.out), form);
    }

    /**
     * @param admin is called when the first record needs decoding
     * @param byDefault whether to decode when neither {@code --decode} nor {@code --raw} is given
     */
    RecordDecoder decoder(Supplier<AdminClient> admin, boolean byDefault, PrintWriter err) {
        RecordDecoder.Mode implied =
                !raw && byDefault ? RecordDecoder.Mode.AUTOMATIC : RecordDecoder.Mode.OFF;
        return new RecordDecoder(
                (topic, records) -> admin.get().schemas().decode(topic, records),
                decode ? RecordDecoder.Mode.REQUIRED : implied,
                format.map(FieldFormat::hasKey).orElse(output.equals(Optional.of(Output.JSON))),
                new DecodeNotices(err),
                System::nanoTime);
    }
}
