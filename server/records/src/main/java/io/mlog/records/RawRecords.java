package io.mlog.records;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Walks the records of one batch without holding any of them in memory, however large they are. The
 * batch's checksum is checked first; the format of the records is checked as far as they are read.
 * The parts of a record can be read once, in their order. Not thread-safe; close it.
 */
public final class RawRecords implements AutoCloseable {
    private final RecordBytes bytes;
    private final long baseOffset;
    private final int lastOffsetDelta;
    private final int count;
    private final long baseTimestampMs;
    private final boolean logAppendTime;
    private final long maxTimestampMs;

    private int index = -1;

    /** The position after the present record. */
    private long end;

    private byte attributes;
    private long timestampDelta;
    private int offsetDelta = -1;

    /** How many of the present record's key and value were read. */
    private int fieldsRead;

    private boolean hasValue;

    private RawRecords(ByteBuffer buffer, int at, RecordBytes bytes) {
        this.bytes = bytes;
        this.baseOffset = BatchHeader.baseOffset(buffer, at);
        this.lastOffsetDelta = BatchHeader.lastOffsetDelta(buffer, at);
        this.count = BatchHeader.recordCount(buffer, at);
        this.baseTimestampMs = BatchHeader.baseTimestamp(buffer, at);
        this.logAppendTime = BatchHeader.logAppendTime(buffer, at);
        this.maxTimestampMs = BatchHeader.maxTimestamp(buffer, at);
    }

    /**
     * Opens the batch whose first byte is at index {@code at}.
     *
     * @param buffer must not change while this is in use
     * @param maxDecompressedBytes most bytes a compressed batch may decompress to
     * @throws MlogException CORRUPT_MESSAGE when there is no whole batch with a good checksum,
     *     UNSUPPORTED_COMPRESSION_TYPE when its codec cannot be loaded, and as {@link Room#take}
     */
    public static RawRecords open(ByteBuffer buffer, int at, int maxDecompressedBytes, Room room) {
        BatchState state = BatchCheck.whole(buffer, at);
        if (!state.isWhole()) {
            throw new MlogException(
                    ErrorCode.CORRUPT_MESSAGE,
                    "the record batch at byte " + at + " is invalid: " + state.describe());
        }
        return openVerified(buffer, at, maxDecompressedBytes, room);
    }

    /** As {@link #open}, for a batch whose length and checksum the caller has just verified. */
    public static RawRecords openVerified(
            ByteBuffer buffer, int at, int maxDecompressedBytes, Room room) {
        return new RawRecords(buffer, at, RecordBytes.of(buffer, at, maxDecompressedBytes, room));
    }

    /**
     * Goes to the next record; false when there is none.
     *
     * @throws MlogException CORRUPT_MESSAGE when the bytes are not what the header says,
     *     MESSAGE_TOO_LARGE when they decompress to more than the bound; so do the other methods
     *     that read
     */
    public boolean next() {
        try {
            if (index >= 0) {
                bytes.skip(restBytes());
            }
            if (!hasNext()) {
                if (count > 0 && !bytes.atEnd()) {
                    throw new RecordFormatException("unexpected bytes follow the last record");
                }
                return false;
            }
            index++;
            readHead();
            return true;
        } catch (RecordFormatException e) {
            throw corrupt(e);
        }
    }

    boolean hasNext() {
        return index + 1 < count;
    }

    /** Offset deltas rise, with gaps where compaction removed records, and end within the batch. */
    private void readHead() {
        int length = bytes.nextInt();
        if (length <= 0) {
            throw new RecordFormatException("its length is " + length);
        }
        bytes.require(length);
        end = bytes.position() + length;
        attributes = bytes.next();
        timestampDelta = bytes.nextVarint();
        int delta = bytes.nextInt();
        if (delta <= offsetDelta || delta > lastOffsetDelta) {
            throw new RecordFormatException(
                    "its offset delta %s must be greater than the previous one (%s) and at most the batch's last offset delta (%s)"
                            .formatted(delta, offsetDelta, lastOffsetDelta));
        }
        offsetDelta = delta;
        fieldsRead = 0;
    }

    /** Number of records in the batch. */
    public int count() {
        return count;
    }

    /** Offset of the present record. */
    public long offset() {
        return baseOffset + offsetDelta;
    }

    /** Timestamp of the present record; the broker's when the batch uses log append time. */
    public long timestampMs() {
        return logAppendTime ? maxTimestampMs : baseTimestampMs + timestampDelta;
    }

    /**
     * Passes the present record's key to {@code pieces}, and returns whether it has a key. A piece
     * is valid only during the call.
     */
    public boolean readKey(Consumer<ByteBuffer> pieces) {
        if (fieldsRead > 0) {
            throw new IllegalStateException("the key was read already");
        }
        return readField("key", pieces);
    }

    /** Whether the present record has a value; one without is a tombstone. Skips the key. */
    public boolean hasValue() {
        if (fieldsRead == 0) {
            readField("key", null);
        }
        if (fieldsRead == 1) {
            hasValue = readField("value", null);
        }
        return hasValue;
    }

    /**
     * Skips the present record's key and value, and returns the number of its headers. Read each
     * header with two calls of {@link #readHeaderField}.
     */
    public int readHeaderCount() {
        var _ = hasValue();
        try {
            return bytes.nextInt();
        } catch (RecordFormatException e) {
            throw corrupt(e);
        }
    }

    /** As {@link #readKey}, for the name or the value of the next header. Null skips it. */
    public boolean readHeaderField(@Nullable Consumer<ByteBuffer> pieces) {
        return readField("header", pieces);
    }

    private boolean readField(String field, @Nullable Consumer<ByteBuffer> pieces) {
        try {
            fieldsRead++;
            int length = bytes.nextInt();
            if (length > restBytes()) {
                throw new RecordFormatException(
                        "its %s has length %s, with only %s remaining"
                                .formatted(field, length, Plural.of(restBytes(), "byte")));
            }
            if (pieces == null) {
                bytes.skip(Math.max(0, length));
            } else {
                bytes.pass(Math.max(0, length), pieces);
            }
            return length >= 0;
        } catch (RecordFormatException e) {
            throw corrupt(e);
        }
    }

    /** The present record's number in the batch, from 0. */
    int index() {
        return index;
    }

    byte attributes() {
        return attributes;
    }

    /** The present record's time, in ms after the batch's base timestamp. */
    long timestampDelta() {
        return timestampDelta;
    }

    int offsetDelta() {
        return offsetDelta;
    }

    /** The number of the present record's bytes that were not read yet. */
    int restBytes() {
        long rest = end - bytes.position();
        if (rest < 0) {
            throw corrupt(new RecordFormatException("its fields exceed its length"));
        }
        return (int) rest;
    }

    /** Passes the unread bytes of the present record to {@code pieces}. */
    void passRest(Consumer<ByteBuffer> pieces) {
        try {
            bytes.pass(restBytes(), pieces);
        } catch (RecordFormatException e) {
            throw corrupt(e);
        }
    }

    /** The unread bytes of the present record in one buffer; see {@link RecordBytes#take}. */
    ByteBuffer takeRest() {
        try {
            return bytes.take(restBytes());
        } catch (RecordFormatException e) {
            throw corrupt(e);
        }
    }

    /** Releases the decompressor's memory; idempotent. */
    @Override
    public void close() {
        bytes.close();
    }

    /** The error for a present record that is malformed. */
    MlogException corrupt(RecordFormatException e) {
        return new MlogException(
                ErrorCode.CORRUPT_MESSAGE,
                "record %s of %s in the batch with base offset %s is invalid: %s"
                        .formatted(index, count, baseOffset, e.getMessage()));
    }
}
