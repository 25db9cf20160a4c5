package io.mlog.broker.disk;

import io.mlog.services.runtime.Retry;
import io.mlog.storage.FoundPartition;
import io.mlog.storage.OpenedLog;

/**
 * A log that could not be opened at the start, and when it is tried again: after growing delays.
 * Owned by the reconciler's thread.
 */
final class FailedLog {
    private static final Retry RETRY = new Retry(1_000, 30_000);

    private OpenedLog.Failed failure;
    private int failures = 1;
    private long dueMs;

    FailedLog(OpenedLog.Failed failure, long nowMs) {
        this.failure = failure;
        this.dueMs = nowMs + RETRY.delayMs(failures);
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
        dueMs = nowMs + RETRY.delayMs(++failures);
    }
}
