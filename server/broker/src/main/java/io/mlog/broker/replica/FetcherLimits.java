package io.mlog.broker.replica;

import io.mlog.services.runtime.Retry;

/**
 * The bounds of a fetcher.
 *
 * @param maxWaitMs how long a leader may keep a request without news; a follower shows at least
 *     this often that it is alive
 * @param maxBytes most bytes of records in one answer, beyond a first batch
 * @param maxPartitionBytes most bytes of records of one partition in one answer
 * @param maxAsks most partitions in one request; more wait for the next one
 * @param leaderPauses waits after a failed connection or a refused request
 * @param partitionPauses waits after a leader answered a partition with an error
 */
public record FetcherLimits(
        int maxWaitMs,
        int maxBytes,
        int maxPartitionBytes,
        int maxAsks,
        Retry leaderPauses,
        Retry partitionPauses) {
    /** 500 ms, 8 MiB, 2 MiB, 4096 partitions; pauses of 50 ms to 1 s and of 20 to 500 ms. */
    public static final FetcherLimits DEFAULTS =
            new FetcherLimits(500, 8 << 20, 2 << 20, 4096, new Retry(50, 1000), new Retry(20, 500));

    /**
     * The lag time is this many of the follower's waits, so that one late request does not put it
     * out of sync.
     */
    private static final int WAITS_PER_LAG_TIME = 4;

    /** The defaults, with waits so short that the leader hears from a follower often enough. */
    public static FetcherLimits forLagTime(long isrLagMs) {
        return new FetcherLimits(
                Math.clamp(isrLagMs / WAITS_PER_LAG_TIME, 1, DEFAULTS.maxWaitMs),
                DEFAULTS.maxBytes,
                DEFAULTS.maxPartitionBytes,
                DEFAULTS.maxAsks,
                DEFAULTS.leaderPauses,
                DEFAULTS.partitionPauses);
    }

    /** These limits with responses that fit into so much memory, including their last batch. */
    FetcherLimits within(long memoryBytes) {
        return new FetcherLimits(
                maxWaitMs,
                (int) Math.min(maxBytes, memoryBytes - maxPartitionBytes),
                maxPartitionBytes,
                maxAsks,
                leaderPauses,
                partitionPauses);
    }

    public FetcherLimits {
        atLeastOne("maxWaitMs", maxWaitMs);
        atLeastOne("maxBytes", maxBytes);
        atLeastOne("maxPartitionBytes", maxPartitionBytes);
        atLeastOne("maxAsks", maxAsks);
    }

    private static void atLeastOne(String name, int value) {
        if (value < 1) {
            throw new IllegalArgumentException(name + " is " + value + ", it must be 1 or more");
        }
    }
}
