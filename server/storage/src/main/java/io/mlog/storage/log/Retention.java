package io.mlog.storage.log;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.storage.segment.Segment;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drops segments that are too old or too many, and closes the active one when its time has come.
 * Owned by the log's writer.
 *
 * <p>The age of a record is the same on every replica, after every move and restart: it counts from
 * the record's timestamp, or from its append on this disk when that is earlier, so that a timestamp
 * in the future delays nothing.
 */
final class Retention {
    private static final Logger LOG = LoggerFactory.getLogger(Retention.class);

    /** A smaller error of a segment's time delays its deletion too little to be corrected. */
    static final long FUTURE_MS = 3_600_000;

    private final LogState log;
    private final LogAppender appender;
    private final LogTruncator truncator;

    Retention(LogState log, LogAppender appender, LogTruncator truncator) {
        this.log = log;
        this.appender = appender;
        this.truncator = truncator;
    }

    /** See {@link PartitionLog#deleteExpired}. */
    int deleteExpired(RetentionLimits limits, long nowMs, long uptimeMs) {
        for (Segment segment : log.segments().list()) {
            // Segments that are later than nowMs must all age at once, not one after the other.
            var _ = segment.ageMs(nowMs, uptimeMs);
        }
        Segment active = log.segments().active();
        boolean due =
                limits.isOverAge(active.ageMs(nowMs, uptimeMs))
                        || appender.isTooOld(active, nowMs)
                        // After a purge, only a roll frees the space.
                        || active.end().offset() <= log.startOffset();
        if (isCommitted(active, limits.limitOffset()) && due) {
            rollUnlessFull();
        }
        int count = droppable(limits, nowMs, uptimeMs);
        if (count > 0) {
            logDeletion(limits, count, nowMs, uptimeMs);
            long start = log.segments().list()[count].baseOffset();
            if (limits.local()) {
                log.kept().excludeBelow(start); // The remote store still has these records.
            }
            log.startAt(start);
        }
        return truncator.dropBelowStart();
    }

    /** See {@link PartitionLog#redateFutureSegments}. */
    void redateFutureSegments(long nowMs, long limitOffset) {
        long futureMs = nowMs + FUTURE_MS;
        Segment active = log.segments().active();
        if (isCommitted(active, limitOffset) && isAfter(active, futureMs)) {
            rollUnlessFull();
        }
        Segment[] segments = log.segments().list();
        for (int at = 0; at < segments.length - 1; at++) {
            if (isAfter(segments[at], futureMs)) {
                segments[at].redate(nowMs);
            }
        }
    }

    /** Only a timestamp can restore the age if the clock turns out to be slow. */
    private static boolean isAfter(Segment segment, long timeMs) {
        return segment.lastAppendMs() > timeMs && segment.maxTimestamp() > timeMs;
    }

    /** See {@link PartitionLog#expiredEnd}. */
    long expiredEnd(RetentionLimits limits, long nowMs, long uptimeMs) {
        return log.segments().list()[droppable(limits, nowMs, uptimeMs)].baseOffset();
    }

    private void logDeletion(RetentionLimits limits, int count, long nowMs, long uptimeMs) {
        Segment[] segments = log.segments().list();
        long ageMs = segments[count - 1].ageMs(nowMs, uptimeMs);
        String config = limits.local() ? "local.retention" : "retention";
        LOG.info(
                "deleting offsets {} to {} of {} from the local disk: {}",
                segments[0].baseOffset(),
                segments[count].baseOffset() - 1,
                log.topicPartition(),
                limits.isOverAge(ageMs)
                        ? "their age of %s ms exceeds %s.ms=%s"
                                .formatted(ageMs, config, limits.ms())
                        : "the log's size of %s bytes exceeds %s.bytes=%s"
                                .formatted(
                                        LogSegments.sizeBytes(segments), config, limits.bytes()));
    }

    /** See {@link PartitionLog#rollIfOlder}. */
    void rollIfOlder(long nowMs, long ageMs, long limitOffset) {
        Segment active = log.segments().active();
        if (isCommitted(active, limitOffset) && nowMs - active.oldestMs() >= ageMs) {
            rollUnlessFull();
        }
    }

    /** A roll needs space for the buffered appends, which deleting other segments may provide. */
    private void rollUnlessFull() {
        try {
            appender.roll();
        } catch (MlogException failure) {
            if (failure.code() != ErrorCode.DISK_FULL) {
                throw failure;
            }
        }
    }

    private static boolean isCommitted(Segment active, long limitOffset) {
        return active.end().position() > 0 && active.end().offset() <= limitOffset;
    }

    /** How many of the first segments may be dropped; never the active one. */
    private int droppable(RetentionLimits limits, long nowMs, long uptimeMs) {
        Segment[] segments = log.segments().list();
        long size = LogSegments.sizeBytes(segments);
        int count = 0;
        while (count < segments.length - 1) {
            Segment oldest = segments[count];
            long sizeWithout = size - oldest.end().position();
            boolean tooMuch = limits.bytes() >= 0 && sizeWithout >= limits.bytes();
            boolean committed =
                    segments[count + 1].baseOffset()
                            <= Math.min(limits.limitOffset(), limits.keptOffset());
            if (!committed || !(tooMuch || isExpired(oldest, limits, nowMs, uptimeMs))) {
                return count;
            }
            size = sizeWithout;
            count++;
        }
        return count;
    }

    /** A timestamp from the index deletes records only if the file's time or the batches agree. */
    private boolean isExpired(Segment segment, RetentionLimits limits, long nowMs, long uptimeMs) {
        if (limits.isOverAge(segment.ageMs(nowMs, uptimeMs))
                && !limits.isOverAge(nowMs - segment.lastAppendMs())) {
            try {
                segment.confirmMaxTimestamp(log.search());
            } catch (IOException e) {
                LOG.warn("keeping {}, whose age cannot be read: {}", segment.path(), e.toString());
                return false;
            }
        }
        return limits.isOverAge(segment.ageMs(nowMs, uptimeMs));
    }
}
