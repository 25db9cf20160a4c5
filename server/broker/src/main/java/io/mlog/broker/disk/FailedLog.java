package io.mlog.broker.disk;

import io.mlog.storage.FoundPartition;
import io.mlog.storage.OpenedLog;

/**
 * A log that could not be opened at the start, and when it is tried again: after pauses that grow
 * up to {@value #LONGEST_PAUSE_MS} ms. Owned by the reconciler's thread.
 */
final class FailedLog {
    private static final long FIRST_PAUSE_MS = 1_000;
    private static final long LONGEST_PAUSE_MS = 30_000;

    private OpenedLog.Failed failure;
    private long pauseMs = FIRST_PAUSE_MS;
    private long dueMs;

    FailedLog(OpenedLog.Failed failure, long nowMs) {
        this.failure = failure;
        this.dueMs = nowMs + pauseMs;
    }

    FoundPartition partition() {
        return failure.partition();
    }

    /** Why the last attempt failed. */
    String reason() {
        return failure.reason();
    }

    /** Whether the last attempt failed because the disk was full. */
    boolean lacksSpace() {
        return failure.lacksSpace();
    }

    boolean isDue(long nowMs) {
        return nowMs >= dueMs;
    }

    /** One more attempt has failed. */
    void failedAgain(OpenedLog.Failed again, long nowMs) {
        failure = again;
        pauseMs = Math.min(LONGEST_PAUSE_MS, 2 * pauseMs);
        dueMs = nowMs + pauseMs;
    }
}
