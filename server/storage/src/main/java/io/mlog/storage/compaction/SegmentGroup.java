package io.mlog.storage.compaction;

import io.mlog.storage.file.NoSpaceException;
import io.mlog.storage.segment.CorruptBatchException;
import io.mlog.storage.segment.Segment;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A run of old segments that a compaction writes into one new segment: as many as fit into {@code
 * segment.bytes} after compaction. The compacted size of the next old segment is not known before
 * it is written. So a new segment that is less than half full may still take a full one, and may
 * grow to one and a half times the size: otherwise full segments would never be joined. One use,
 * one thread; blocks.
 */
final class SegmentGroup implements AutoCloseable {
    /** Most old segments for each new one, so that finished work soon replaces the old segments. */
    private static final int MOST_OLD_SEGMENTS = 16;

    private final CompactedLog log;
    private final CompactionRange range;
    private final Segment written;
    private final SegmentRewrite rewrite;
    private final List<Segment> old = new ArrayList<>();
    private long oldBytes;
    private boolean swapped;

    private SegmentGroup(
            CompactedLog log, CompactionRange range, Segment written, SegmentRewrite rewrite) {
        this.log = log;
        this.range = range;
        this.written = written;
        this.rewrite = rewrite;
    }

    /** Begins an empty group; {@code first} will be the first segment added. */
    static SegmentGroup begin(
            CompactedLog log,
            CompactionRange range,
            CompactedTransactions transactions,
            long reached,
            CompactionMemory memory,
            CompactionMeter meter,
            Segment first)
            throws IOException {
        SegmentFiles files = first.files().at(SegmentFiles.CLEANED);
        log.context().store().delete(files.log());
        Segment written = Segment.create(log.context().store(), files);
        return new SegmentGroup(
                log,
                range,
                written,
                new SegmentRewrite(range, transactions, reached, memory, meter, written));
    }

    /** Whether the group has room for the whole segment. */
    boolean fits(Segment next) {
        int bytes = next.end().position();
        long size = rewrite.sizeBytes();
        long most =
                size <= range.segmentBytes() / 2
                        ? Math.min(Integer.MAX_VALUE, range.segmentBytes() * 3L / 2)
                        : range.segmentBytes();
        return size + bytes <= most
                && oldBytes + bytes <= (long) MOST_OLD_SEGMENTS * range.segmentBytes()
                && next.end().offset() - old.getFirst().baseOffset() <= Integer.MAX_VALUE;
    }

    void add(Segment next)
            throws IOException,
                    CorruptBatchException,
                    UncleanableException,
                    CompactionStoppedException {
        int bytes = next.end().position();
        if (!log.context().disk().fitsCompacted(bytes)) {
            throw new NoSpaceException(
                    "the disk may not have space for another " + bytes + " bytes");
        }
        hold(next);
        old.add(next);
        oldBytes += bytes;
        rewrite.add(next);
    }

    /** Keeps a segment's file open while it is read; the caller releases it. */
    static void hold(Segment segment) throws CompactionStoppedException {
        if (!segment.retain()) {
            throw new CompactionStoppedException(segment.path() + " was deleted");
        }
    }

    /**
     * Replaces the old segments by the new one, unless nothing changed.
     *
     * @return when the first of its tombstones may be removed
     */
    long finish() throws IOException, UncleanableException, CompactionStoppedException {
        rewrite.finish();
        if (rewrite.isChanged() || old.size() > 1) {
            written.fsync();
            written.seal();
            swapped = log.replace(old, written);
            if (!swapped) {
                throw new CompactionStoppedException(
                        "the log was truncated, deleted or closed during compaction");
            }
        }
        return rewrite.earliestHorizonMs();
    }

    @Override
    public void close() throws IOException {
        old.forEach(Segment::release);
        written.release();
        if (!swapped) {
            log.context().store().delete(written.path());
        }
    }
}
