package io.mlog.groups;

import java.util.OptionalLong;

/** What the other brokers' clocks mean for the age of offsets. Any thread; does not block. */
public interface OffsetsClock {
    /** The time by which offsets with that retention expire, which is at most {@code nowMs}. */
    long deletionMs(long nowMs, long retentionMs);

    /** The time that may be the true one if this broker's clock is slow; otherwise empty. */
    OptionalLong laterMs();
}
