package io.mlog.core.replication;

/**
 * Time that does not jump: backward steps of the clock count as zero, and large forward steps (the
 * clock was set, the process was stopped) as one bounded step. So code that measures the silence of
 * other brokers does not count its own pauses.
 */
final class MonotonicClock {
    private final long maxStepMs;
    private long lastMs;
    private long steadyMs;

    MonotonicClock(long nowMs, long maxStepMs) {
        this.lastMs = nowMs;
        this.maxStepMs = maxStepMs;
    }

    /** The last result of {@link #at}. */
    long latest() {
        return steadyMs;
    }

    /** The steady time when the clock shows {@code nowMs}. */
    long at(long nowMs) {
        steadyMs += Math.clamp(nowMs - lastMs, 0, maxStepMs);
        lastMs = nowMs;
        return steadyMs;
    }
}
