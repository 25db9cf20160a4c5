package io.mlog.storage.log;

import io.mlog.storage.file.Damage;
import io.mlog.storage.file.NoDescriptorException;
import io.mlog.storage.segment.BatchBoundary;
import io.mlog.storage.segment.CorruptBatchException;
import io.mlog.storage.segment.Segment;
import io.mlog.storage.segment.SegmentSearch;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the segments of a log again and again and checks every checksum, to find decayed bytes on
 * the disk before a consumer needs them. One thread at a time; blocks.
 */
final class LogScrubber {
    private final LogState log;
    private final LogReader reader;
    private long segmentBase = -1;
    private @Nullable Segment begun;
    private int begunCuts;
    private @Nullable BatchBoundary next;

    LogScrubber(LogState log, LogReader reader) {
        this.log = log;
        this.reader = reader;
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
            to = log.search().cut(segment, from, end, maxBytes);
            if (to.position() == from.position()) {
                to = log.search().afterFirst(segment, from, end);
            }
        }
        SegmentSearch.Verified verified = log.search().verify(segment, log.epochs(), from, to);
        Damage damage = verified.damage();
        if (damage != null) {
            leaveDamaged(segment, damage);
        } else if (verified.end().position() == end.position()) {
            leave(segment);
        } else {
            next = verified.end();
        }
        return (long) verified.end().position() - from.position();
    }

    /** The segment in progress, or the first one after it, or else the first of all. */
    private @Nullable Segment present() {
        Segment[] list = log.segments().list();
        for (int i = 0; i < list.length; i++) {
            Segment segment = list[i];
            if (segment.baseOffset() >= segmentBase && segment.end().position() > 0) {
                if (segment != begun || segment.cuts() != begunCuts) {
                    begunCuts = segment.cuts();
                    begun = segment; // another segment, or the compacted form of it
                    segmentBase = segment.baseOffset();
                    next = null;
                }
                return segment;
            }
        }
        boolean again = segmentBase >= 0;
        segmentBase = -1;
        next = null;
        return again ? present() : null;
    }

    private void leave(Segment segment) {
        segmentBase = segment.baseOffset() + 1;
        next = null;
    }

    private void leaveDamaged(Segment segment, Damage damage) {
        if (log.isUnchanged(segment, begunCuts)) {
            segment.distrust();
            log.health().damaged(damage);
        }
        leave(segment);
    }
}
