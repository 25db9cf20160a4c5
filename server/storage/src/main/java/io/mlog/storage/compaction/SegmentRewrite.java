package io.mlog.storage.compaction;

import io.mlog.model.MlogException;
import io.mlog.records.BatchHeader;
import io.mlog.records.GapBatch;
import io.mlog.records.MarkerBatch;
import io.mlog.records.RawRecords;
import io.mlog.records.RewrittenBatch;
import io.mlog.storage.segment.CorruptBatchException;
import io.mlog.storage.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The second pass of a compaction: fills a new segment from a run of old ones, with the records
 * that are the last of their key according to the table of keys. One use, one thread; blocks.
 *
 * <p>Kept records: every record at or above the end of the table; below it, each record with a key
 * of which the table has no later one. A tombstone is removed when the delete horizon of its batch
 * has passed; a batch with tombstones and without a horizon gets one. A batch that loses all
 * records is kept without records when it is the last known batch of its producer.
 *
 * <p>Aborted records go at once, whatever their keys. A marker that nothing needs any more goes as
 * a tombstone does.
 */
final class SegmentRewrite {
    /** How soon a log is compacted again for tombstones that have outlasted their horizon. */
    private static final long RECHECK_MS = 86_400_000;

    private final CompactionRange range;
    private final CompactedTransactions transactions;
    private final long reached;
    private final CompactionMemory memory;
    private final CompactionMeter meter;
    private final CompactedBatches written;
    private final OutputWriteback writeback;
    private int segments;
    private long earliestHorizonMs = CleanerOffset.NO_TOMBSTONES;
    private boolean changed;

    /**
     * @param reached offset up to which the table has the last offset of each key
     * @param target new and empty
     */
    SegmentRewrite(
            CompactionRange range,
            CompactedTransactions transactions,
            long reached,
            CompactionMemory memory,
            CompactionMeter meter,
            Segment target) {
        this.range = range;
        this.transactions = transactions;
        this.reached = reached;
        this.memory = memory;
        this.meter = meter;
        this.written = new CompactedBatches(target, memory, meter, range.nowMs());
        this.writeback = new OutputWriteback(target);
    }

    /** Writes the records of a segment that are kept. */
    void add(Segment segment)
            throws IOException,
                    CorruptBatchException,
                    UncleanableException,
                    CompactionStoppedException {
        BatchReader reader = new BatchReader(segment, segment.first(), memory);
        segments++;
        while (reader.next()) {
            meter.read(reader.batch().limit());
            take(segment, reader);
            writeback.advance(changed || segments > 1);
        }
    }

    /** Ends the new segment; no call may follow. */
    void finish() throws IOException, UncleanableException, CompactionStoppedException {
        written.finish();
    }

    /** Upper bound of the bytes written so far. */
    long sizeBytes() {
        return written.sizeBytes();
    }

    /** When the first of the kept tombstones may be removed. */
    long earliestHorizonMs() {
        return earliestHorizonMs;
    }

    /** Whether any batch differs from before. */
    boolean isChanged() {
        return changed;
    }

    private void take(Segment segment, BatchReader reader)
            throws IOException,
                    CorruptBatchException,
                    UncleanableException,
                    CompactionStoppedException {
        ByteBuffer batch = reader.batch();
        if (reader.baseOffset() >= reached) {
            written.keep(batch);
        } else if (BatchHeader.control(batch, 0)) {
            takeControl(batch);
        } else if (!reader.hasRecords()) {
            keepWithout(batch, batch);
        } else if (transactions.isAborted(segment, batch)) {
            memory.rewritten().begin(batch, 0);
            keepWithout(batch, memory.rewritten().buildEmpty());
        } else {
            filter(segment, reader);
        }
    }

    private void takeControl(ByteBuffer batch)
            throws IOException, UncleanableException, CompactionStoppedException {
        long horizonMs = RewrittenBatch.deleteHorizonMs(batch, 0);
        if (MarkerBatch.read(batch, 0).isEmpty() || transactions.end(batch)) {
            written.keep(batch);
        } else if (horizonMs < 0) {
            changed = true;
            keepUntil(horizonOfNow(), withHorizon(batch));
        } else if (range.nowMs() < horizonMs) {
            keepUntil(horizonMs, batch);
        } else {
            changed = true;
            written.leaveOut(batch);
        }
    }

    private void keepUntil(long horizonMs, ByteBuffer marker)
            throws IOException, UncleanableException, CompactionStoppedException {
        earliestHorizonMs = Math.min(earliestHorizonMs, horizonMs);
        written.keep(marker);
    }

    private ByteBuffer withHorizon(ByteBuffer marker) {
        RewrittenBatch rewritten = memory.rewritten();
        rewritten.begin(marker, 0);
        rewritten.keepAll();
        return rewritten.buildWithHorizon(horizonOfNow());
    }

    private void filter(Segment segment, BatchReader reader)
            throws IOException, UncleanableException, CompactionStoppedException {
        ByteBuffer batch = reader.batch();
        RewrittenBatch rewritten = memory.rewritten();
        rewritten.begin(batch, 0);
        long horizonMs = RewrittenBatch.deleteHorizonMs(batch, 0);
        boolean tombstones = false;
        try (RawRecords records = memory.records(batch)) {
            while (records.next()) {
                if (stays(records, horizonMs)) {
                    rewritten.keep(records);
                    tombstones |= !records.hasValue();
                }
            }
            if (rewritten.kept() > 0) {
                transactions.kept(batch);
            }
            boolean needsHorizon = tombstones && horizonMs < 0;
            if (needsHorizon) {
                horizonMs = horizonOfNow();
            }
            if (tombstones) {
                boolean held = BatchHeader.lastOffset(batch, 0) >= range.tombstonesNeededFrom();
                long dueMs = held ? Math.max(horizonMs, range.nowMs() + RECHECK_MS) : horizonMs;
                earliestHorizonMs = Math.min(earliestHorizonMs, dueMs);
            }
            write(batch, rewritten, needsHorizon ? horizonMs : -1);
        } catch (MlogException e) {
            throw DirtyKeys.unreadable(segment, reader, e);
        }
    }

    private boolean stays(RawRecords record, long horizonMs) {
        if (record.offset() >= reached) {
            return true;
        }
        if (!memory.keys().select(record) || record.offset() < memory.keys().get()) {
            return false;
        }
        return record.hasValue()
                || horizonMs < 0
                || range.nowMs() < horizonMs
                || record.offset() >= range.tombstonesNeededFrom();
    }

    private long horizonOfNow() {
        long horizon = range.nowMs() + range.deleteRetentionMs();
        return horizon < 0 ? Long.MAX_VALUE - 1 : horizon;
    }

    private void write(ByteBuffer batch, RewrittenBatch rewritten, long newHorizonMs)
            throws IOException, UncleanableException, CompactionStoppedException {
        boolean all = rewritten.kept() == BatchHeader.recordCount(batch, 0);
        if (rewritten.kept() == 0) {
            keepWithout(batch, rewritten.buildEmpty());
        } else if (newHorizonMs >= 0) {
            changed = true;
            written.keep(rewritten.buildWithHorizon(newHorizonMs));
        } else if (all) {
            written.keep(batch);
        } else {
            changed = true;
            written.keep(rewritten.build());
        }
    }

    /** The batch has no kept record: keeps it without records only if its producer needs it. */
    private void keepWithout(ByteBuffer batch, ByteBuffer empty)
            throws IOException, UncleanableException, CompactionStoppedException {
        long producerId = BatchHeader.producerId(batch, 0);
        Long last = range.lastBatches().get(producerId);
        boolean isLast = last != null && last == BatchHeader.baseOffset(batch, 0);
        if (isLast) {
            changed |= BatchHeader.recordCount(batch, 0) > 0;
            written.keep(empty);
        } else {
            changed |= !GapBatch.is(batch, 0);
            written.leaveOut(batch);
        }
    }
}
