package io.mlog.cli.records;

import io.mlog.client.ConsumedRecord;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.DecodedRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decodes and prints the records of a lookup, of which it holds only a few at a time. */
record StreamPrinter(RecordPrinter printer, RecordDecoder decoder) {
    private static final int MAX_HELD_RECORDS = 500;
    private static final int MAX_HELD_BYTES = 1 << 20;

    /**
     * Prints until the records end, or nobody reads the output. The records before an error are
     * still printed.
     *
     * @return the number of records
     */
    long print(Stream<ConsumedRecord> records) throws IOException {
        long count = 0;
        List<ConsumedRecord> held = new ArrayList<>();
        try {
            try {
                long heldBytes = 0;
                for (Iterator<ConsumedRecord> rest = records.iterator(); rest.hasNext(); count++) {
                    held.add(rest.next());
                    heldBytes += length(held.getLast().key()) + length(held.getLast().value());
                    if (held.size() == MAX_HELD_RECORDS || heldBytes >= MAX_HELD_BYTES) {
                        drain(held);
                        heldBytes = 0;
                    }
                }
            } finally {
                drain(held);
                printer.flush();
            }
        } catch (IOException e) {
            if (!PrintLoop.isReaderGone(e)) {
                throw e;
            }
        }
        return count;
    }

    private void drain(List<ConsumedRecord> held) throws IOException {
        List<ConsumedRecord> records = List.copyOf(held);
        held.clear();
        List<DecodedRecord> decoded = decoder.decode(records);
        for (int i = 0; i < records.size(); i++) {
            printer.print(records.get(i), decoded.get(i));
        }
    }

    private static long length(@Nullable Bytes bytes) {
        return bytes == null ? 0 : bytes.length();
    }
}
