package io.mlog.records;

import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** Counts the record headers of an uncompressed batch, and allocates nothing for each record. */
public final class HeaderCount implements Consumer<ByteBuffer> {
    private long count;

    private HeaderCount() {}

    /**
     * Counts in the batch at index {@code at}, and verifies its checksum.
     *
     * @throws io.mlog.model.MlogException as {@link RawRecords#open} and {@link RawRecords#next}
     */
    public static long of(ByteBuffer buffer, int at) {
        HeaderCount headers = new HeaderCount();
        try (RawRecords records = RawRecords.open(buffer, at, 0, Room.UNSHARED)) {
            while (records.next()) {
                records.hasValue();
                records.passRest(headers);
            }
        }
        return headers.count;
    }

    /** The bytes after a record's value begin with the number of its headers. */
    @Override
    public void accept(ByteBuffer rest) {
        count += Math.max(0, Varint.readInt(rest));
    }
}
