package io.mlog.storage.segment;

import io.mlog.records.BatchHeader;
import io.mlog.records.RewrittenBatch;
import io.mlog.storage.file.NoDescriptorException;
import io.mlog.storage.file.StoreFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * When a segment was written, and how old its records are. A replica that copied the records later,
 * or was started again, has to come to the same ages: so records count by their timestamps, as far
 * as those are not behind the append on this disk, which a producer's clock far ahead would give
 * them. Written by the log's writer, read by any thread.
 */
final class SegmentTimes {
    private static final long NONE = -1;
    private static final long UNREAD = Long.MIN_VALUE;

    /**
     * The year 2000. Earlier timestamps are mistakes of producers, such as 0 or seconds in place of
     * milliseconds, and must not delete their records at once.
     */
    private static final long FIRST_CREDIBLE_MS = 946_684_800_000L;

    /** Clocks that differ by no more than this count as correct. */
    private static final long CLOCK_SKEW_MS = 5 * 60_000;

    private volatile long firstAppendMs = NONE;
    private volatile long lastAppendMs;
    private volatile long firstRecordMs = NONE;
    private volatile long aheadSinceMs = NONE;

    /** Of a segment that an earlier process wrote last at {@code modifiedMs}. */
    void found(long modifiedMs) {
        lastAppendMs = modifiedMs;
        firstAppendMs = UNREAD;
        firstRecordMs = UNREAD;
    }

    /** The segment is empty, for the first time or again. */
    void emptied() {
        firstAppendMs = NONE;
        firstRecordMs = NONE;
    }

    /** The batches from index {@code at} on are appended. */
    void appended(ByteBuffer batches, int at, long nowMs) {
        if (firstAppendMs == NONE) {
            firstRecordMs = timestamp(batches, at);
            firstAppendMs = nowMs;
        }
        lastAppendMs = nowMs;
        aheadSinceMs = NONE;
    }

    /**
     * Moves the last append to {@code laterMs} if the segment would age from it. Other segments age
     * by their timestamps, and must not get a time that may come from another broker's fast clock.
     */
    void redate(long maxTimestamp, long laterMs) {
        if (maxTimestamp < FIRST_CREDIBLE_MS || maxTimestamp > laterMs + CLOCK_SKEW_MS) {
            lastAppendMs = laterMs;
        }
    }

    /** Time of the first append of segments that were written anew as this one. */
    void firstAppend(long ms) {
        firstAppendMs = ms;
    }

    long lastAppendMs() {
        return lastAppendMs;
    }

    /** Time of the first append, -1 before it; after a restart that of the first record. */
    long firstAppendMs(StoreFile file) {
        return firstAppendMs == UNREAD ? oldestMs(file) : firstAppendMs;
    }

    /** Age of the first record counts from here; -1 without one. */
    long oldestMs(StoreFile file) {
        if (firstRecordMs == UNREAD) {
            firstRecordMs = read(file);
        }
        long appended = firstAppendMs == UNREAD ? lastAppendMs : firstAppendMs;
        return firstRecordMs < FIRST_CREDIBLE_MS ? appended : Math.min(firstRecordMs, appended);
    }

    /** See {@link Segment#newestMs}. */
    long newestMs(long maxTimestamp) {
        return maxTimestamp < FIRST_CREDIBLE_MS
                ? lastAppendMs
                : Math.min(maxTimestamp, lastAppendMs);
    }

    /** See {@link Segment#ageMs}. */
    long ageMs(long maxTimestamp, long nowMs, long uptimeMs) {
        long newestMs = newestMs(maxTimestamp);
        if (maxTimestamp > lastAppendMs + CLOCK_SKEW_MS && maxTimestamp <= nowMs + CLOCK_SKEW_MS) {
            newestMs = maxTimestamp; // The time of the append may come from a slow clock.
        }
        long sinceMs = aheadSinceMs;
        if (sinceMs == NONE) {
            if (newestMs <= nowMs) {
                return nowMs - newestMs;
            }
            sinceMs = uptimeMs;
            aheadSinceMs = sinceMs;
        }
        // The running time still counts after a time that lags has reached the records.
        return Math.max(uptimeMs - sinceMs, nowMs - newestMs);
    }

    private static long read(StoreFile file) {
        ByteBuffer header = ByteBuffer.allocate(BatchHeader.SIZE);
        try {
            return file.read(header, 0) == BatchHeader.SIZE ? timestamp(header, 0) : NONE;
        } catch (NoDescriptorException later) {
            return UNREAD;
        } catch (IOException e) {
            return NONE; // Whoever needs the records learns of it.
        }
    }

    /** Of the batch's first record, or of a later one where the header does not have that. */
    private static long timestamp(ByteBuffer batches, int at) {
        boolean ownBase =
                !BatchHeader.logAppendTime(batches, at)
                        && RewrittenBatch.deleteHorizonMs(batches, at) < 0;
        return ownBase
                ? BatchHeader.baseTimestamp(batches, at)
                : BatchHeader.maxTimestamp(batches, at);
    }
}
