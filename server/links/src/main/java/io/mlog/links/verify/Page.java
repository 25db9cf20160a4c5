package io.mlog.links.verify;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.links.copy.LegacyBatches;
import io.mlog.links.sync.KeyHash;
import io.mlog.links.sync.Leaders;
import io.mlog.records.BatchHeader;
import io.mlog.records.LogRecord;
import io.mlog.records.RecordHeader;
import io.mlog.records.RecordReader;
import io.mlog.records.RecordsCheck;
import io.mlog.records.Room;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.zip.CRC32C;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchResponse;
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
    private final boolean stable;
    private final boolean returned;
    private final BitSet abortedPositions = new BitSet();
    private int at;
    private long unread;

    /** A record outside of a transaction counts as committed. */
    enum Outcome {
        COMMITTED,
        ABORTED,
        UNKNOWN
    }

    /**
     * A marker is not {@code keyed}.
     *
     * @param createTimeMs negative if the cluster has set the timestamp
     */
    record Entry(
            long offset,
            long checksum,
            long createTimeMs,
            boolean marker,
            boolean keyed,
            long keyHash,
            boolean tombstone,
            Outcome outcome) {
        boolean matches(Entry other) {
            return checksum == other.checksum
                    && marker == other.marker
                    && (createTimeMs == other.createTimeMs
                            || Math.min(createTimeMs, other.createTimeMs) < 0);
        }
    }

    /**
     * @param isolation of the fetch; only READ_COMMITTED reveals the outcome of transactions
     * @param returned whether a rollback has written these offsets to the source. It returns only
     *     committed records, with other producer IDs and other {@code LogAppendTime} timestamps.
     * @param room is released after each batch
     */
    Page(PartitionData fetched, IsolationLevel isolation, long from, boolean returned, Room room) {
        this.returned = returned;
        this.bytes = ((MemoryRecords) FetchResponse.recordsOrFail(fetched)).buffer().slice();
        this.stable = isolation == IsolationLevel.READ_COMMITTED;
        this.unread = from;
        this.room = room;
        findAborted(Objects.requireNonNullElse(fetched.abortedTransactions(), List.of()));
    }

    private void findAborted(List<AbortedTransaction> aborted) {
        Queue<AbortedTransaction> ahead =
                new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));
        ahead.addAll(aborted);
        Set<Long> aborting = new HashSet<>();
        for (int each = 0;
                !aborted.isEmpty() && Leaders.hasBatch(bytes, each);
                each += BatchHeader.sizeBytes(bytes, each)) {
            if (LegacyBatches.isLegacy(bytes, each)) {
                continue;
            }
            while (!ahead.isEmpty() && ahead.element().firstOffset() <= lastOffset(each)) {
                aborting.add(ahead.remove().producerId());
            }
            if (BatchHeader.control(bytes, each)) {
                aborting.remove(BatchHeader.producerId(bytes, each));
            } else if (aborting.contains(BatchHeader.producerId(bytes, each))) {
                abortedPositions.set(each);
            }
        }
    }

    /** The offset after the last complete batch; -1 if the page covers no offsets. */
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
        if (returned && (BatchHeader.control(batch, 0) || outcome(batch) == Outcome.ABORTED)) {
            return true;
        }
        try (RecordReader records =
                RecordReader.open(batch, 0, RecordsCheck.MAX_DECOMPRESSED_BYTES, room)) {
            records.skipTo(unread);
            while (records.hasNext() && entries.size() < RECORDS_AT_ONCE) {
                LogRecord record = records.next();
                entries.add(
                        new Entry(
                                record.offset(),
                                checksum(batch, record),
                                BatchHeader.logAppendTime(batch, 0) ? -1 : record.timestampMs(),
                                BatchHeader.control(batch, 0),
                                record.key() != null && !BatchHeader.control(batch, 0),
                                KeyHash.of(record.key()),
                                record.value() == null,
                                outcome(batch)));
                unread = record.offset() + 1;
            }
            return !records.hasNext();
        }
    }

    private Outcome outcome(ByteBuffer batch) {
        if (!BatchHeader.transactional(batch, 0)) {
            return Outcome.COMMITTED;
        }
        if (!stable) {
            return Outcome.UNKNOWN;
        }
        return abortedPositions.get(at) ? Outcome.ABORTED : Outcome.COMMITTED;
    }

    private long checksum(ByteBuffer batch, LogRecord record) {
        CRC32C crc = new CRC32C();
        if (!returned) {
            add(crc, record.timestampMs());
            add(
                    crc,
                    BatchHeader.transactional(batch, 0)
                            ? BatchHeader.producerId(batch, 0)
                            : BatchHeader.NO_PRODUCER_ID);
        }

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
