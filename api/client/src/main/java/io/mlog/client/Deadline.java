package io.mlog.client;

import java.util.function.LongSupplier;

/**
 * A moment after which an answer is no longer needed. Any thread.
 *
 * @param clock monotonic nanoseconds
 * @param allowedMs total time at the beginning, for messages
 * @hidden For mlog's own modules.
 */
public record Deadline(LongSupplier clock, long atNanos, long allowedMs) {
    public static Deadline in(long ms, LongSupplier clock) {
        return new Deadline(clock, clock.getAsLong() + ms * 1_000_000, ms);
    }

    /** The remaining time, rounded up; 0 when the deadline has passed. */
    public long remainingMs() {
        long nanos = atNanos - clock.getAsLong();
        return nanos <= 0 ? 0 : (nanos + 999_999) / 1_000_000;
    }

    public boolean hasPassed() {
        return remainingMs() == 0;
    }
}
