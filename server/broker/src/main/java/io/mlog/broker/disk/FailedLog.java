package io.mlog.broker.disk;

import io.mlog.storage.FoundPartition;

/**
 * A log that could not be opened at the start, and when it is tried again: after pauses that grow
 * up to {@value #LONGEST_PAUSE_MS} ms. Owned by the reconciler's thread.
 */
final class FailedLog {
    private static final long FIRST_PAUSE_MS = 1_000;
    private static final long LONGEST_PAUSE_MS = 30_000;

    private final FoundPartition partition;
    private String reason;
    private long pauseMs = FIRST_PAUSE_MS;
    private long dueMs;

    FailedLog(FoundPartition partition, String reason, long nowMs) {
        this.partition = partition;
        this.reason = reason;
        this.dueMs = nowMs + pauseMs;
    }

    FoundPartition partition() {
        return partition;
    }

    /** Why the last attempt failed. */
    String reason() {
        return reason;
    }

    boolean isDue(long nowMs) {
        return nowMs >= dueMs;
    }

    /** One more attempt has failed. */
    void failedAgain(String why, long nowMs) {
        reason = why;
        pauseMs = Math.min(LONGEST_PAUSE_MS, 2 * pauseMs);
        dueMs = nowMs + pauseMs;
    }
}
