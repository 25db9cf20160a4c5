package io.mlog.storage.log;

import io.mlog.storage.file.Damage;
import io.mlog.storage.file.DescriptorWait;
import io.mlog.storage.file.NoDescriptorException;
import io.mlog.storage.segment.BatchBoundary;
import io.mlog.storage.segment.CorruptBatchException;
import io.mlog.storage.segment.IndexScrub;
import io.mlog.storage.segment.Segment;
import io.mlog.storage.segment.SegmentSearch;
import java.io.IOException;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the segments of a log again and again and checks every checksum, to find decayed bytes on
 * the disk before a consumer needs them. One thread at a time; blocks.
 */
final class LogScrubber {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogScrubber.class);

    private final LogState log;
    private final LogReader reader;
    private final LogFlush flush;
    private final Runnable persistIndexes;
    private long segmentBase = -1;
    private @Nullable Segment begun;
    private int begunCuts;
    private @Nullable IndexScrub index;
    private @Nullable BatchBoundary next;

    LogScrubber(LogState log, LogReader reader, LogFlush flush, Runnable persistIndexes) {
        this.flush = flush;
        this.persistIndexes = persistIndexes;
        this.log = log;
        this.reader = reader;
    }

    /** Checks the segments once from the first on, and reports the bytes of each step. */
    synchronized void scrubAll(int stepBytes, LongConsumer progress) {
        long lastBase = log.segments().active().baseOffset();
        while (segmentBase <= lastBase && firstFrom(segmentBase) != null) {
            progress.accept(DescriptorWait.call(() -> scrub(stepBytes)));
        }
    }

    synchronized long scrub(int maxBytes) {
        log.health().check();
        Segment segment = present();
        if (segment == null || !segment.retain()) {
            return 0;
        }
        try {
            return scrub(segment, maxBytes);
        } catch (CorruptBatchException e) {
            leaveDamaged(segment, e.damage());
            return 0;
        } catch (NoDescriptorException later) {
            return 0;
        } catch (IOException e) {
            var _ = reader.unreadable(segment, e);
            leave(segment);
            return 0;
        } finally {
            segment.release();
        }
    }

    private long scrub(Segment segment, int maxBytes) throws IOException, CorruptBatchException {
        BatchBoundary end = segment.end();
        BatchBoundary from = next == null ? segment.first() : next;
        BatchBoundary to = end;
        if (end.position() - from.position() > maxBytes) {
            to = log.search().lastBoundaryWithin(segment, from, end, maxBytes);
            if (to.position() == from.position()) {
                to = log.search().afterFirst(segment, from, end);
            }
        }
        IndexScrub entries =
                next == null || index == null ? new IndexScrub(log.store(), segment) : index;
        index = entries;
        SegmentSearch.Verified verified =
                log.search().verify(segment, log.epochs(), from, to, entries);
        Damage damage = verified.corruption();
        if (damage != null) {
            leaveDamaged(segment, damage);
        } else if (verified.end().position() == end.position()) {
            finish(segment, verified.end(), entries);
        } else {
            next = verified.end();
        }
        return (long) verified.end().position() - from.position();
    }

    /** An open file still returns its bytes after it was deleted, so its name is checked too. */
    private void finish(Segment segment, BatchBoundary end, IndexScrub entries)
            throws IOException, CorruptBatchException {
        boolean rebuilt = false;
        if (log.segments().closed().tryLock()) {
            try {
                log.health().check();
                Segment following = firstFrom(segment.baseOffset() + 1, true);
                if (segment.isSealed()
                        && following != null
                        && end.position() == segment.end().position()
                        && end.offset() < following.baseOffset()) {
                    throw missing(segment, end, "batches up to offset " + following.baseOffset());
                }
                if (!log.store().exists(segment.path())) {
                    throw missing(segment, segment.first(), "a file");
                }
                rebuilt = log.isUnchanged(segment, begunCuts) && entries.finish();
                segment.transactions().scrub();
            } finally {
                log.segments().closed().unlock();
            }
        }
        if (rebuilt) {
            LOGGER.warn("the index of {} was corrupt and has been rebuilt", segment.path());
            persistIndexes.run();
        }
        if (firstFrom(segment.baseOffset() + 1) == null) {
            flush.scrubFiles();
        }
        leave(segment);
    }

    private static CorruptBatchException missing(
            Segment segment, BatchBoundary at, String expected) {
        return new CorruptBatchException(
                new Damage(
                        segment.path().toString(), at.position(), at.offset(), expected, "none"));
    }

    /** The segment in progress, or the first one after it, or else the first of all. */
    private @Nullable Segment present() {
        Segment segment = firstFrom(segmentBase);
        if (segment == null) {
            next = null;
            segmentBase = -1;
            segment = firstFrom(segmentBase);
        }
        if (segment != null && (segment != begun || segment.truncationCount() != begunCuts)) {
            begunCuts = segment.truncationCount();
            begun = segment; // another segment, or the compacted form of it
            segmentBase = segment.baseOffset();
            next = null;
        }
        return segment;
    }

    private @Nullable Segment firstFrom(long baseOffset) {
        return firstFrom(baseOffset, false);
    }

    private @Nullable Segment firstFrom(long baseOffset, boolean alsoEmptyActive) {
        for (Segment segment : log.segments().list()) {
            if (segment.baseOffset() >= baseOffset
                    && (alsoEmptyActive || segment.isSealed() || segment.end().position() > 0)) {
                return segment;
            }
        }
        return null;
    }

    private void leave(Segment segment) {
        segmentBase = segment.baseOffset() + 1;
        next = null;
        index = null;
    }

    private void leaveDamaged(Segment segment, Damage damage) {
        if (log.isUnchanged(segment, begunCuts)) {
            segment.clearVerified();
            log.health().damaged(damage);
        }
        leave(segment);
    }
}
