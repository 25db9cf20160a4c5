package io.mlog.storage.log;

import io.mlog.storage.file.Damage;
import io.mlog.storage.file.NoDescriptorException;
import io.mlog.storage.segment.BatchBoundary;
import io.mlog.storage.segment.CorruptBatchException;
import io.mlog.storage.segment.Segment;
import io.mlog.storage.segment.SegmentSearch;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the closed segments of a log again and again and checks every checksum, to find decayed
 * bytes on the disk before a consumer needs them. One thread at a time; blocks.
 */
final class LogScrubber {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogScrubber.class);
    private final LogState log;
    private long segmentBase = -1;
    private @Nullable Segment begun;
    private @Nullable BatchBoundary next;

    LogScrubber(LogState log) {
        this.log = log;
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
            LOGGER.error("cannot read {}", segment.path(), e);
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

    /** The segment in progress, or the first closed one after it, or else the first of all. */
    private @Nullable Segment present() {
        Segment[] list = log.segments().list();
        for (int i = 0; i < list.length - 1; i++) {
            Segment segment = list[i];
            if (segment.baseOffset() >= segmentBase && segment.end().position() > 0) {
                if (segment != begun) {
                    begun = segment; // another segment, or the compacted form of it
                    segmentBase = segment.baseOffset();
                    next = null;
                }
                return segment;
            }
        }
        boolean again = segmentBase >= 0 && list.length > 1;
        segmentBase = -1;
        next = null;
        return again ? present() : null;
    }

    private void leave(Segment segment) {
        segmentBase = segment.baseOffset() + 1;
        next = null;
    }

    private void leaveDamaged(Segment segment, Damage damage) {
        segment.distrust();
        log.health().damaged(damage);
        leave(segment);
    }
}
