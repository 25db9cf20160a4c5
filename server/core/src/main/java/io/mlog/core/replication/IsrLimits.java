package io.mlog.core.replication;

import io.mlog.model.Plural;

/**
 * How far behind its leader a follower may be and still count as in sync.
 *
 * @param lagRecords records that it may be behind the log end and still be current ({@code
 *     --isr-lag-threshold})
 * @param lagTimeMs how long ago it may last have been current ({@code --isr-lag-time})
 */
public record IsrLimits(long lagRecords, long lagTimeMs) {
    /**
     * How long a follower that lacks records may make no progress, unless the lag time is longer.
     */
    static final long STANDSTILL_MS = 5000;

    public IsrLimits {
        if (lagRecords < 0 || lagTimeMs < 1) {
            throw new IllegalArgumentException(
                    "invalid follower lag limits: %s and %d ms"
                            .formatted(Plural.of(lagRecords, "record"), lagTimeMs));
        }
    }

    long standstillMs() {
        return Math.max(STANDSTILL_MS, lagTimeMs);
    }
}
