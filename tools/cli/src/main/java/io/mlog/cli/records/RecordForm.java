package io.mlog.cli.records;

import io.mlog.cli.terminal.Output;
import io.mlog.cli.terminal.Printable;
import io.mlog.client.ConsumedRecord;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.DecodedRecord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What is printed of a record, its line end included. */
@FunctionalInterface
interface RecordForm {
    void print(ConsumedRecord record, DecodedRecord decoded, RecordPrinter out) throws IOException;

    /** The JSON of a key or value that was decoded, or else its stored bytes. */
    static @Nullable Bytes shown(Optional<DecodedRecord.Part> part, @Nullable Bytes stored) {
        Optional<String> json = part.flatMap(DecodedRecord.Part::json);
        return json.isPresent() ? Bytes.utf8(Printable.of(json.get())) : stored;
    }

    /** The value, or an object of everything; each on a line. */
    static RecordForm of(Output output) {
        return of(output, false);
    }

    /** Like {@link #of(Output)}, optionally with the topic in each object. */
    static RecordForm of(Output output, boolean withTopic) {
        return switch (output) {
            case PLAIN ->
                    (record, decoded, out) -> {
                        Bytes value = shown(decoded.value(), record.value());
                        if (value != null) {
                            out.write(value.array(), value.offset(), value.length());
                        }
                        out.write('\n');
                    };
            case JSON ->
                    (record, decoded, out) -> {
                        byte[] line =
                                RecordPrinter.json(record, decoded, withTopic)
                                        .getBytes(StandardCharsets.UTF_8);
                        out.write(line, 0, line.length);
                        out.write('\n');
                    };
        };
    }
}
