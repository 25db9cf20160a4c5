package io.mlog.records;

import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records of one batch, in order and only as far as the caller reads. The checksum is
 * checked first, so that damaged bytes are refused and never read as records; errors that a
 * checksum does not show (a producer's mistake inside the batch) are found during the read.
 *
 * <p>Key, value and header values of the returned records are views: see {@link LogRecord}. Records
 * of control batches are returned as they are; the caller skips such batches. Not thread-safe;
 * close it unless it was read to its end.
 */
public final class RecordReader implements Iterator<LogRecord>, AutoCloseable {
    /** The heap of one header beyond its bytes, here and in the response that it becomes. */
    private static final int HEADER_OVERHEAD_BYTES = 200;

    private final RawRecords records;
    private final Room room;

    /** Whether {@link #records} stands on a record that was not returned yet. */
    private boolean peeked;

    private RecordReader(RawRecords records, Room room) {
        this.records = records;
        this.room = room;
    }

    /** As the other {@code open}, for a caller that shares memory with no other work. */
    public static RecordReader open(ByteBuffer buffer, int at, int maxDecompressedBytes) {
        return open(buffer, at, maxDecompressedBytes, Room.UNSHARED);
    }

    /**
     * Opens the batch whose first byte is at index {@code at}.
     *
     * @param buffer neither its position nor its bytes are changed; must not change while records
     *     are in use
     * @param maxDecompressedBytes most bytes a compressed batch may decompress to; nothing beyond
     *     is read
     * @param room the memory of returned records stays taken from it
     * @throws MlogException as {@link RawRecords#open}
     */
    public static RecordReader open(
            ByteBuffer buffer, int at, int maxDecompressedBytes, Room room) {
        return new RecordReader(RawRecords.open(buffer, at, maxDecompressedBytes, room), room);
    }

    /** As {@link #open}, for a batch whose length and checksum the caller has just verified. */
    public static RecordReader openVerified(
            ByteBuffer buffer, int at, int maxDecompressedBytes, Room room) {
        return new RecordReader(
                RawRecords.openVerified(buffer, at, maxDecompressedBytes, room), room);
    }

    @Override
    public boolean hasNext() {
        return peeked || records.hasNext();
    }

    /**
     * The next record.
     *
     * @throws MlogException as {@link RawRecords#next} and {@link Room#take}
     */
    @Override
    public LogRecord next() {
        if (!hasNext()) {
            throw new NoSuchElementException(
                    "no records remain; the batch has " + Plural.of(records.count(), "record"));
        }
        if (!peeked) {
            records.next();
        }
        peeked = false;
        try {
            LogRecord parsed = parse(records.takeRest());
            endAfterLast();
            return parsed;
        } catch (RecordFormatException e) {
            throw records.corrupt(e);
        }
    }

    /**
     * Skips the records below {@code offset} without holding them in memory.
     *
     * @throws MlogException as {@link #next}
     */
    public void skipTo(long offset) {
        while (hasNext()) {
            peeked = peeked || records.next();
            if (records.offset() >= offset) {
                return;
            }
            peeked = false;
            endAfterLast();
        }
    }

    /** Releases the decompressor's memory; idempotent. */
    @Override
    public void close() {
        records.close();
    }

    /** After the last record, checks that no bytes follow. */
    private void endAfterLast() {
        if (!records.hasNext()) {
            records.next();
            records.close();
        }
    }

    private LogRecord parse(ByteBuffer body) {
        ByteBuffer key = bytes(body, "key");
        ByteBuffer value = bytes(body, "value");
        List<RecordHeader> headers = headers(body);
        if (body.hasRemaining()) {
            throw new RecordFormatException(
                    "it has "
                            + Plural.of(body.remaining(), "unexpected byte")
                            + " after its headers");
        }
        return new LogRecord(records.offset(), records.timestampMs(), key, value, headers);
    }

    private static @Nullable ByteBuffer bytes(ByteBuffer body, String field) {
        int length = Varint.readInt(body);
        if (length < 0) {
            return null;
        }
        if (length > body.remaining()) {
            throw new RecordFormatException(
                    "its "
                            + field
                            + " has length "
                            + length
                            + ", with only "
                            + Plural.of(body.remaining(), "byte")
                            + " remaining");
        }
        ByteBuffer view = body.slice(body.position(), length);
        body.position(body.position() + length);
        return view;
    }

    private List<RecordHeader> headers(ByteBuffer body) {
        int headerCount = Varint.readInt(body);
        if (headerCount == 0) {
            return List.of();
        }
        if (headerCount < 0 || headerCount > body.remaining() / 2) {
            throw new RecordFormatException(
                    "it declares "
                            + Plural.of(headerCount, "header")
                            + ", which cannot fit in "
                            + Plural.of(body.remaining(), "byte"));
        }
        room.take((long) headerCount * HEADER_OVERHEAD_BYTES);
        List<RecordHeader> headers = new ArrayList<>(headerCount);
        for (int i = 0; i < headerCount; i++) {
            ByteBuffer key = bytes(body, "header key");
            if (key == null) {
                throw new RecordFormatException("header " + i + " has no key");
            }
            room.take(3L * key.remaining()); // the decoder's characters, and the string
            headers.add(
                    new RecordHeader(
                            StandardCharsets.UTF_8.decode(key).toString(),
                            bytes(body, "header value")));
        }
        return Collections.unmodifiableList(headers);
    }
}
