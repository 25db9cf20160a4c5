package io.mlog.core.clock;

import java.util.OptionalLong;

/**
 * Limits the time by which data expires to what {@link ClockAgreement} has confirmed. Any thread;
 * does not block.
 */
public interface DeletionClock {
    /** Trusts the caller's clock. */
    DeletionClock UNCHECKED = nowMs -> nowMs;

    /**
     * The time for deletions by age, which is at most {@code nowMs}. It can be far in the past, so
     * never date anything with it: that data would expire early.
     */
    long limit(long nowMs);

    /**
     * The same for state that the broker dates by its own clock, and keeps for {@code retentionMs}.
     * For that long after a clock was corrected that may have been slow, the time is still that of
     * the slow clock.
     */
    default long limit(long nowMs, long retentionMs) {
        return limit(nowMs);
    }

    /** How long this broker has run. It knows nothing about its clock before that. */
    default long runningMs() {
        return Long.MAX_VALUE;
    }

    /**
     * The timestamp for records of a {@code LogAppendTime} topic, which is at least {@code nowMs}.
     * It is later if this broker's clock may be slow, so that the records do not expire early.
     */
    default long stampMs(long nowMs) {
        return nowMs;
    }

    /** The time that may be the true one if the system clock is slow; empty without such a sign. */
    default OptionalLong laterMs() {
        return OptionalLong.empty();
    }
}
