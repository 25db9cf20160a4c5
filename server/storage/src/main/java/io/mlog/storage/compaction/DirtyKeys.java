package io.mlog.storage.compaction;

import io.mlog.model.MlogException;
import io.mlog.records.RawRecords;
import io.mlog.storage.file.Damage;
import io.mlog.storage.segment.BatchBoundary;
import io.mlog.storage.segment.CorruptBatchException;
import io.mlog.storage.segment.Segment;
import io.mlog.storage.segment.SegmentSearch;
import java.io.IOException;

/**
 * The first pass of a compaction: gathers the last offset of each key in the dirty part of a log,
 * until the end of that part or until the memory is full. One use, one thread; blocks.
 */
final class DirtyKeys {
    private final CompactionRange range;
    private final CompactedTransactions transactions;
    private final CompactionMemory memory;
    private final CompactionMeter meter;
    private final SegmentSearch search;

    DirtyKeys(
            CompactionRange range,
            CompactedTransactions transactions,
            CompactionMemory memory,
            CompactionMeter meter,
            SegmentSearch search) {
        this.range = range;
        this.transactions = transactions;
        this.memory = memory;
        this.meter = meter;
        this.search = search;
    }

    /**
     * Fills the table.
     *
     * @return the offset up to which the table has the last offset of each key
     */
    long gather()
            throws IOException,
                    CorruptBatchException,
                    UncleanableException,
                    CompactionStoppedException {
        memory.keys().reset(Math.max(0, range.end() - range.firstDirty()));
        for (Segment segment : range.segments()) {
            if (segment.end().offset() > range.firstDirty()) {
                SegmentGroup.hold(segment);
                long reached;
                try {
                    reached = gather(segment);
                } finally {
                    segment.release();
                }
                if (reached < segment.end().offset()) {
                    return reached;
                }
            }
        }
        return range.end();
    }

    private long gather(Segment segment)
            throws IOException,
                    CorruptBatchException,
                    UncleanableException,
                    CompactionStoppedException {
        long from = Math.max(range.firstDirty(), segment.baseOffset());
        BatchBoundary start = search.locate(segment, from, segment.boundaries(), segment.end());
        BatchReader reader = new BatchReader(segment, start, memory);
        while (reader.next()) {
            meter.read(reader.batch().limit());
            if (reader.hasRecords() && !transactions.isAborted(segment, reader.batch())) {
                long full = put(segment, reader);
                if (full >= 0) {
                    return full;
                }
            }
        }
        return segment.end().offset();
    }

    /** Offset of the first record whose key finds no room, -1 when all fit. */
    private long put(Segment segment, BatchReader reader) throws UncleanableException {
        try (RawRecords records = memory.records(reader.batch())) {
            while (records.next()) {
                if (records.offset() >= range.firstDirty()
                        && memory.keys().select(records)
                        && !memory.keys().put(records.offset())) {
                    return records.offset();
                }
            }
            return -1;
        } catch (MlogException e) {
            throw unreadable(segment, reader, e);
        }
    }

    static UncleanableException unreadable(Segment segment, BatchReader reader, MlogException why) {
        return new UncleanableException(
                new Damage(
                        segment.path().toString(),
                        reader.position(),
                        reader.baseOffset(),
                        "readable records",
                        why.reason()));
    }
}
