package io.mlog.broker.disk;

import java.util.concurrent.TimeUnit;

/**
 * A recurring task. Its times are fixed from the start: neither its own duration nor other work of
 * its thread moves them. Missed times are skipped. One thread.
 */
final class Recurring {
    private final long everyNanos;
    private long dueNanos;

    /** First due {@code everyMs} after {@code nowNanos}. */
    Recurring(long everyMs, long nowNanos) {
        this.everyNanos = TimeUnit.MILLISECONDS.toNanos(everyMs);
        this.dueNanos = nowNanos + everyNanos;
    }

    /** Whether the task is due; after a true it is next due at its next time. */
    boolean take(long nowNanos) {
        long lateNanos = nowNanos - dueNanos;
        if (lateNanos < 0) {
            return false;
        }
        dueNanos += everyNanos * (1 + lateNanos / everyNanos);
        return true;
    }

    /** Time until the task is due, 0 when it is due now. */
    long waitNanos(long nowNanos) {
        return Math.max(0, dueNanos - nowNanos);
    }
}
