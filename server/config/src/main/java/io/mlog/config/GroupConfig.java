package io.mlog.config;

/**
 * The limits and wait times of consumer groups.
 *
 * @param minSessionTimeoutMs shortest session of a classic group's member
 * @param maxSessionTimeoutMs longest
 * @param initialRebalanceDelayMs how long an empty classic group waits for more members
 * @param consumerHeartbeatIntervalMs how often members of groups that are not classic report
 * @param offsetsReplicas replicas of {@code __consumer_offsets}, or fewer while there are fewer
 *     brokers
 * @param offsetsRetentionMinutes how long the offsets of a group without members are kept; {@link
 *     #KEEP} for as long as the group exists
 */
public record GroupConfig(
        int minSessionTimeoutMs,
        int maxSessionTimeoutMs,
        int initialRebalanceDelayMs,
        int consumerHeartbeatIntervalMs,
        int offsetsReplicas,
        int offsetsRetentionMinutes) {
    /** Offsets are kept without limit of time. */
    public static final int KEEP = -1;

    public GroupConfig {
        Settings.GROUP_MIN_SESSION_TIMEOUT_MS.check((long) minSessionTimeoutMs);
        Settings.GROUP_MAX_SESSION_TIMEOUT_MS.check((long) maxSessionTimeoutMs);
        Settings.GROUP_INITIAL_REBALANCE_DELAY_MS.check((long) initialRebalanceDelayMs);
        Settings.GROUP_CONSUMER_HEARTBEAT_INTERVAL_MS.check((long) consumerHeartbeatIntervalMs);
        Settings.OFFSETS_REPLICAS.check((long) offsetsReplicas);
        Settings.OFFSETS_RETENTION_MINUTES.check((long) offsetsRetentionMinutes);
        if (minSessionTimeoutMs > maxSessionTimeoutMs) {
            throw new ConfigRefusedException(
                    "group-min-session-timeout-ms %d is greater than group-max-session-timeout-ms %d: no member could join a group"
                            .formatted(minSessionTimeoutMs, maxSessionTimeoutMs));
        }
        if (offsetsRetentionMinutes == 0) {
            throw new ConfigRefusedException(
                    "offsets-retention-minutes 0 would delete committed offsets immediately: use -1 to keep them, or a value of at least 1");
        }
    }

    static GroupConfig from(SettingValues values) {
        return new GroupConfig(
                values.intOf(Settings.GROUP_MIN_SESSION_TIMEOUT_MS),
                values.intOf(Settings.GROUP_MAX_SESSION_TIMEOUT_MS),
                values.intOf(Settings.GROUP_INITIAL_REBALANCE_DELAY_MS),
                values.intOf(Settings.GROUP_CONSUMER_HEARTBEAT_INTERVAL_MS),
                values.intOf(Settings.OFFSETS_REPLICAS),
                values.intOf(Settings.OFFSETS_RETENTION_MINUTES));
    }
}
