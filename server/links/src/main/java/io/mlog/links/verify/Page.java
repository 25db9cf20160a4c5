package io.mlog.links.verify;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.links.copy.LegacyBatches;
import io.mlog.links.sync.Leaders;
import io.mlog.records.BatchHeader;
import io.mlog.records.LogRecord;
import io.mlog.records.RecordHeader;
import io.mlog.records.RecordReader;
import io.mlog.records.RecordsCheck;
import io.mlog.records.Room;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The records of one fetch, as offsets and checksums. A checksum covers what a consumer receives,
 * and does not depend on batching or compression. One thread.
 */
final class Page {
    static final long END = Long.MAX_VALUE;

    /** A batch with more records is decompressed several times, to bound the memory. */
    private static final int RECORDS_AT_ONCE = 16_384;

    private final ByteBuffer bytes;
    private final Room room;
    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    private int at;
    private long unread;

    /** Compaction removes a {@code lasting} record only after a later one with the same key. */
    record Entry(long offset, long checksum, boolean marker, boolean lasting) {}

    /**
     * @param room is released after each batch
     */
    Page(ByteBuffer bytes, long from, Room room) {
        this.bytes = bytes;
        this.unread = from;
        this.room = room;
    }

    /** The offset after the last complete batch; -1 without one. */
    long endOffset() {
        long end = -1;
        for (int each = 0;
                Leaders.hasBatch(bytes, each);
                each += BatchHeader.sizeBytes(bytes, each)) {
            end = lastOffset(each) + 1;
        }
        return end;
    }

    /**
     * Skips the next batches that end before {@code to} and have the same bytes in both pages.
     *
     * @return their records, without markers
     */
    long skipIdentical(Page other, long to) {
        long records = 0;
        while (isBeforeBatch()
                && other.isBeforeBatch()
                && lastOffset(at) < to
                && batch().equals(other.batch())) {
            records += BatchHeader.control(bytes, at) ? 0 : BatchHeader.recordCount(bytes, at);
            at += batch().remaining();
            other.at += other.batch().remaining();
        }
        return records;
    }

    /** The offset of the next record, or {@link #END}. */
    long nextOffset() {
        while (entries.isEmpty() && Leaders.hasBatch(bytes, at)) {
            try {
                ByteBuffer batch =
                        LegacyBatches.isLegacy(bytes, at)
                                ? LegacyBatches.convert(batch(), unread, room)
                                : batch();
                if (!batch.hasRemaining() || read(batch)) {
                    at += BatchHeader.sizeBytes(bytes, at);
                }
            } finally {
                room.giveBackAll();
            }
        }
        return entries.isEmpty() ? END : entries.element().offset();
    }

    /** Removes the record at {@link #nextOffset}. */
    Entry take() {
        return entries.remove();
    }

    /** Returns whether the batch was read to its end. */
    private boolean read(ByteBuffer batch) {
        try (RecordReader records =
                RecordReader.open(batch, 0, RecordsCheck.MAX_DECOMPRESSED_BYTES, room)) {
            records.skipTo(unread);
            while (records.hasNext() && entries.size() < RECORDS_AT_ONCE) {
                LogRecord record = records.next();
                entries.add(
                        new Entry(
                                record.offset(),
                                checksum(batch, record),
                                BatchHeader.control(batch, 0),
                                record.key() != null
                                        && record.value() != null
                                        && !BatchHeader.transactional(batch, 0)));
                unread = record.offset() + 1;
            }
            return !records.hasNext();
        }
    }

    private static long checksum(ByteBuffer batch, LogRecord record) {
        CRC32C crc = new CRC32C();
        add(crc, record.timestampMs());
        add(
                crc,
                BatchHeader.transactional(batch, 0)
                        ? BatchHeader.producerId(batch, 0)
                        : BatchHeader.NO_PRODUCER_ID);
        add(crc, record.key());
        add(crc, record.value());
        for (RecordHeader header : record.headers()) {
            add(crc, UTF_8.encode(header.key()));
            add(crc, header.value());
        }
        return crc.getValue();
    }

    private static void add(CRC32C crc, @Nullable ByteBuffer field) {
        add(crc, field == null ? -1 : field.remaining());
        if (field != null) {
            crc.update(field.duplicate());
        }
    }

    private static void add(CRC32C crc, long number) {
        for (int shift = 0; shift < Long.SIZE; shift += Byte.SIZE) {
            crc.update((int) (number >>> shift));
        }
    }

    private boolean isBeforeBatch() {
        return entries.isEmpty()
                && Leaders.hasBatch(bytes, at)
                && BatchHeader.baseOffset(bytes, at) >= unread;
    }

    private ByteBuffer batch() {
        return bytes.slice(at, BatchHeader.sizeBytes(bytes, at));
    }

    /** The old formats begin with the offset of their last message. */
    private long lastOffset(int position) {
        return LegacyBatches.isLegacy(bytes, position)
                ? BatchHeader.baseOffset(bytes, position)
                : BatchHeader.lastOffset(bytes, position);
    }
}
