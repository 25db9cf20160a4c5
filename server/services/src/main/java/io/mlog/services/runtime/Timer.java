package io.mlog.services.runtime;

/** Runs tasks later, for waits with a timeout. */
public interface Timer {
    /**
     * Runs {@code task} once after {@code delayMs} milliseconds, on a thread that must not be
     * blocked.
     */
    Cancellable after(long delayMs, Runnable task);

    /** The time in ms, of a clock that only rises: for durations, not for the time of day. */
    long nowMs();

    /** A scheduled task that can be cancelled. */
    interface Cancellable {
        /** Any thread; idempotent. The task may already be running. */
        void cancel();
    }
}
