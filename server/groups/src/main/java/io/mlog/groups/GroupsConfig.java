package io.mlog.groups;

/**
 * The limits and wait times of coordinators.
 *
 * @param minSessionTimeoutMs shortest session timeout that a member of a classic group may choose
 * @param maxSessionTimeoutMs longest one
 * @param initialRebalanceDelayMs how long the first generation of a classic group waits for more
 *     members; Kafka waits 3 s
 * @param streamsInitialRebalanceDelayMs how long the first assignment of a Kafka Streams
 *     application waits for more threads
 * @param consumerSessionTimeoutMs silence after which a member of a group that is not classic is
 *     removed
 * @param consumerHeartbeatIntervalMs how often a member of such a group reports; it receives its
 *     partitions in the answer, so this is half the duration of a rebalance. Kafka's default is 5 s
 * @param maxGroupSize most members of one group
 * @param offsetMetadataMaxBytes longest metadata text of a committed offset, in characters
 * @param offsetsRetentionMinutes how long the offsets of a group without members are kept; {@link
 *     #KEEP_OFFSETS} for ever
 * @param writeTimeoutMs how long a write waits for its replicas; then the client is told that the
 *     coordinator is not available
 * @param threads that handle requests
 */
public record GroupsConfig(
        int minSessionTimeoutMs,
        int maxSessionTimeoutMs,
        int initialRebalanceDelayMs,
        int streamsInitialRebalanceDelayMs,
        int consumerSessionTimeoutMs,
        int consumerHeartbeatIntervalMs,
        int maxGroupSize,
        int offsetMetadataMaxBytes,
        int offsetsRetentionMinutes,
        int writeTimeoutMs,
        int threads) {
    /**
     * Committed offsets are deleted only with their group or topic. For Kafka this value means 4085
     * years, its longest time.
     */
    public static final int KEEP_OFFSETS = Integer.MAX_VALUE;

    /** 6 s to 30 min; no delay, 3 s; 45 s, 1 s; 1000 members; 4 KiB; for ever; 5 s; 2 threads. */
    public static final GroupsConfig DEFAULTS =
            new GroupsConfig(
                    6_000,
                    1_800_000,
                    0,
                    3_000,
                    45_000,
                    1_000,
                    1_000,
                    4_096,
                    KEEP_OFFSETS,
                    5_000,
                    2);

    public GroupsConfig {
        atLeast("minSessionTimeoutMs", minSessionTimeoutMs, 1);
        atLeast("maxSessionTimeoutMs", maxSessionTimeoutMs, minSessionTimeoutMs);
        atLeast("initialRebalanceDelayMs", initialRebalanceDelayMs, 0);
        atLeast("streamsInitialRebalanceDelayMs", streamsInitialRebalanceDelayMs, 0);
        atLeast("consumerHeartbeatIntervalMs", consumerHeartbeatIntervalMs, 1);
        atLeast(
                "consumerSessionTimeoutMs",
                consumerSessionTimeoutMs,
                consumerHeartbeatIntervalMs + 1);
        atLeast("maxGroupSize", maxGroupSize, 1);
        atLeast("offsetMetadataMaxBytes", offsetMetadataMaxBytes, 0);
        atLeast("offsetsRetentionMinutes", offsetsRetentionMinutes, 1);
        atLeast("writeTimeoutMs", writeTimeoutMs, 1);
        atLeast("threads", threads, 1);
    }

    private static void atLeast(String name, int value, int least) {
        if (value < least) {
            throw new IllegalArgumentException(
                    name + " is " + value + ", it must be " + least + " or more");
        }
    }
}
