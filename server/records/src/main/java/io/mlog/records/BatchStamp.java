package io.mlog.records;

import java.nio.ByteBuffer;

/** Writes timestamps into the headers of batches. No state: any thread. */
public final class BatchStamp {
    private static final int ATTRIBUTES_AT = 21;
    private static final int BASE_TIMESTAMP_AT = 27;
    private static final int MAX_TIMESTAMP_AT = 35;
    private static final int CRC_AT = 17;
    private static final int LOG_APPEND_TIME = 0x08;

    private BatchStamp() {}

    /**
     * Gives all records the broker's time, for topics whose {@code message.timestamp.type} is
     * {@code LogAppendTime}. The records are not changed: readers take the time of every record
     * from the header.
     *
     * @param at index of a whole batch's first byte
     * @param nowMs ms since the epoch
     */
    public static void logAppendTime(ByteBuffer buffer, int at, long nowMs) {
        int attributes = BatchHeader.attributes(buffer, at);
        buffer.putShort(at + ATTRIBUTES_AT, (short) (attributes | LOG_APPEND_TIME));
        maxTimestamp(buffer, at, nowMs);
    }

    /** Sets the create time of a batch whose records all have the timestamp delta 0. */
    public static void createTime(ByteBuffer buffer, int at, long timestampMs) {
        buffer.putLong(at + BASE_TIMESTAMP_AT, timestampMs);
        maxTimestamp(buffer, at, timestampMs);
    }

    /** Sets the largest timestamp of the batch at index {@code at}, and the checksum. */
    static void maxTimestamp(ByteBuffer buffer, int at, long timestampMs) {
        buffer.putLong(at + MAX_TIMESTAMP_AT, timestampMs);
        int size = BatchHeader.sizeBytes(buffer, at);
        buffer.putInt(at + CRC_AT, (int) BatchCheck.checksum(buffer, at, size));
    }
}
