package io.mlog.cli.records;

import io.mlog.cli.terminal.Output;
import io.mlog.client.ConsumedRecord;
import io.mlog.protocol.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** What is printed of a record, its line end included. */
@FunctionalInterface
interface RecordForm {
    void print(ConsumedRecord record, RecordPrinter out) throws IOException;

    /** The value, or an object of everything; each on a line. */
    static RecordForm of(Output output) {
        return switch (output) {
            case PLAIN ->
                    (record, out) -> {
                        Bytes value = record.value();
                        if (value != null) {
                            out.write(value.array(), value.offset(), value.length());
                        }
                        out.write('\n');
                    };
            case JSON ->
                    (record, out) -> {
                        byte[] line = RecordPrinter.json(record).getBytes(StandardCharsets.UTF_8);
                        out.write(line, 0, line.length);
                        out.write('\n');
                    };
        };
    }
}
