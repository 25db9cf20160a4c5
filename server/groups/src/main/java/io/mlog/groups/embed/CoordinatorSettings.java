package io.mlog.groups.embed;

import io.mlog.groups.GroupsConfig;
import io.mlog.groups.OffsetsClock;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;

/** Translates our configuration to Kafka's settings. */
final class CoordinatorSettings {
    private static final int LEAST_HEARTBEAT_INTERVAL_MS = 100;
    private static final int MOST_HEARTBEAT_INTERVAL_MS = 15_000;

    /** The coordinator does not accept a higher limit. */
    private static final int MAX_SHARE_GROUP_SIZE = 1_000;

    private CoordinatorSettings() {}

    /**
     * Kafka's coordinator dates and expires offsets by one clock, but reads the retention time for
     * each offset that it checks. So that time grows by the lag of the time for deletions.
     */
    static GroupCoordinatorConfig of(GroupsConfig config, Time time, OffsetsClock offsetsClock) {
        return new GroupCoordinatorConfig(
                new AbstractConfig(GroupCoordinatorConfig.CONFIG_DEF, values(config))) {
            @Override
            public long offsetsRetentionMs() {
                long nowMs = time.milliseconds();
                long retentionMs = super.offsetsRetentionMs();
                return retentionMs + nowMs - offsetsClock.deletionMs(nowMs, retentionMs);
            }
        };
    }

    /** By Kafka's names; what is not in it has Kafka's default. */
    static Map<String, Object> values(GroupsConfig config) {
        Map<String, Object> settings = new HashMap<>();
        settings.put(GroupCoordinatorConfig.GROUP_COORDINATOR_NUM_THREADS_CONFIG, config.threads());
        settings.put(
                GroupCoordinatorConfig.OFFSET_COMMIT_TIMEOUT_MS_CONFIG, config.writeTimeoutMs());
        settings.put(
                GroupCoordinatorConfig.OFFSETS_RETENTION_MINUTES_CONFIG,
                config.offsetsRetentionMinutes());
        settings.put(
                GroupCoordinatorConfig.OFFSET_METADATA_MAX_SIZE_CONFIG,
                config.offsetMetadataMaxBytes());
        classic(settings, config);
        consumer(settings, config);
        streams(settings, config);
        share(settings, config);
        return settings;
    }

    private static void classic(Map<String, Object> settings, GroupsConfig config) {
        settings.put(
                GroupCoordinatorConfig.GROUP_MIN_SESSION_TIMEOUT_MS_CONFIG,
                config.minSessionTimeoutMs());
        settings.put(
                GroupCoordinatorConfig.GROUP_MAX_SESSION_TIMEOUT_MS_CONFIG,
                config.maxSessionTimeoutMs());
        settings.put(
                GroupCoordinatorConfig.GROUP_INITIAL_REBALANCE_DELAY_MS_CONFIG,
                config.initialRebalanceDelayMs());
        settings.put(GroupCoordinatorConfig.GROUP_MAX_SIZE_CONFIG, config.maxGroupSize());
    }

    /**
     * Assignments are computed on the thread that answers the heartbeat: a joining member then gets
     * its partitions in that answer, and not one heartbeat later. One background thread remains,
     * which starts with the first subscription by regular expression. The least and most values are
     * those that a group's own configs may have.
     */
    private static void consumer(Map<String, Object> settings, GroupsConfig config) {
        int session = config.consumerSessionTimeoutMs();
        settings.put(GroupCoordinatorConfig.CONSUMER_GROUP_SESSION_TIMEOUT_MS_CONFIG, session);
        settings.put(
                GroupCoordinatorConfig.CONSUMER_GROUP_MIN_SESSION_TIMEOUT_MS_CONFIG,
                Math.min(session, config.minSessionTimeoutMs()));
        settings.put(
                GroupCoordinatorConfig.CONSUMER_GROUP_MAX_SESSION_TIMEOUT_MS_CONFIG,
                Math.max(session, config.maxSessionTimeoutMs()));
        int heartbeat = config.consumerHeartbeatIntervalMs();
        settings.put(GroupCoordinatorConfig.CONSUMER_GROUP_HEARTBEAT_INTERVAL_MS_CONFIG, heartbeat);
        settings.put(
                GroupCoordinatorConfig.CONSUMER_GROUP_MIN_HEARTBEAT_INTERVAL_MS_CONFIG,
                Math.min(heartbeat, LEAST_HEARTBEAT_INTERVAL_MS));
        settings.put(
                GroupCoordinatorConfig.CONSUMER_GROUP_MAX_HEARTBEAT_INTERVAL_MS_CONFIG,
                Math.max(heartbeat, MOST_HEARTBEAT_INTERVAL_MS));
        settings.put(GroupCoordinatorConfig.CONSUMER_GROUP_MAX_SIZE_CONFIG, config.maxGroupSize());
        settings.put(GroupCoordinatorConfig.CONSUMER_GROUP_ASSIGNOR_OFFLOAD_ENABLE_CONFIG, false);
    }

    /**
     * As for KIP-848 groups. Between two heartbeats there is one assignment at most: members would
     * not hear of more, and each makes them stop for a moment.
     */
    private static void streams(Map<String, Object> settings, GroupsConfig config) {
        int session = config.consumerSessionTimeoutMs();
        settings.put(GroupCoordinatorConfig.STREAMS_GROUP_SESSION_TIMEOUT_MS_CONFIG, session);
        settings.put(
                GroupCoordinatorConfig.STREAMS_GROUP_MIN_SESSION_TIMEOUT_MS_CONFIG,
                Math.min(session, config.minSessionTimeoutMs()));
        settings.put(
                GroupCoordinatorConfig.STREAMS_GROUP_MAX_SESSION_TIMEOUT_MS_CONFIG,
                Math.max(session, config.maxSessionTimeoutMs()));
        int heartbeat = config.consumerHeartbeatIntervalMs();
        settings.put(GroupCoordinatorConfig.STREAMS_GROUP_HEARTBEAT_INTERVAL_MS_CONFIG, heartbeat);
        settings.put(
                GroupCoordinatorConfig.STREAMS_GROUP_MIN_HEARTBEAT_INTERVAL_MS_CONFIG,
                Math.min(heartbeat, LEAST_HEARTBEAT_INTERVAL_MS));
        settings.put(
                GroupCoordinatorConfig.STREAMS_GROUP_MAX_HEARTBEAT_INTERVAL_MS_CONFIG,
                Math.max(heartbeat, MOST_HEARTBEAT_INTERVAL_MS));
        settings.put(
                GroupCoordinatorConfig.STREAMS_GROUP_INITIAL_REBALANCE_DELAY_MS_CONFIG,
                config.streamsInitialRebalanceDelayMs());
        settings.put(
                GroupCoordinatorConfig.STREAMS_GROUP_ASSIGNMENT_INTERVAL_MS_CONFIG,
                heartbeat / 10 * 9);
        settings.put(GroupCoordinatorConfig.STREAMS_GROUP_MAX_SIZE_CONFIG, config.maxGroupSize());
        settings.put(GroupCoordinatorConfig.STREAMS_GROUP_ASSIGNOR_OFFLOAD_ENABLE_CONFIG, false);
    }

    /**
     * As for KIP-848 groups. A member never has to give up a partition first, so every change is
     * assigned at once. An initialization of state that got no response, because the coordinator
     * moved, is repeated as early as Kafka allows: after the write timeout.
     */
    private static void share(Map<String, Object> settings, GroupsConfig config) {
        int session = config.consumerSessionTimeoutMs();
        settings.put(GroupCoordinatorConfig.SHARE_GROUP_SESSION_TIMEOUT_MS_CONFIG, session);
        settings.put(
                GroupCoordinatorConfig.SHARE_GROUP_MIN_SESSION_TIMEOUT_MS_CONFIG,
                Math.min(session, config.minSessionTimeoutMs()));
        settings.put(
                GroupCoordinatorConfig.SHARE_GROUP_MAX_SESSION_TIMEOUT_MS_CONFIG,
                Math.max(session, config.maxSessionTimeoutMs()));
        int heartbeat = config.consumerHeartbeatIntervalMs();
        settings.put(GroupCoordinatorConfig.SHARE_GROUP_HEARTBEAT_INTERVAL_MS_CONFIG, heartbeat);
        settings.put(
                GroupCoordinatorConfig.SHARE_GROUP_MIN_HEARTBEAT_INTERVAL_MS_CONFIG,
                Math.min(heartbeat, LEAST_HEARTBEAT_INTERVAL_MS));
        settings.put(
                GroupCoordinatorConfig.SHARE_GROUP_MAX_HEARTBEAT_INTERVAL_MS_CONFIG,
                Math.max(heartbeat, MOST_HEARTBEAT_INTERVAL_MS));
        settings.put(
                GroupCoordinatorConfig.SHARE_GROUP_MAX_SIZE_CONFIG,
                Math.min(config.maxGroupSize(), MAX_SHARE_GROUP_SIZE));
        settings.put(GroupCoordinatorConfig.SHARE_GROUP_ASSIGNMENT_INTERVAL_MS_CONFIG, 0);
        settings.put(GroupCoordinatorConfig.SHARE_GROUP_ASSIGNOR_OFFLOAD_ENABLE_CONFIG, false);
        settings.put(
                GroupCoordinatorConfig.SHARE_GROUP_INITIALIZE_RETRY_INTERVAL_MS_CONFIG,
                config.writeTimeoutMs());
    }

    /**
     * Kafka's defaults for delivery, and the widest ranges that it allows for a group's configs.
     */
    static ShareGroupConfig share() {
        return ShareGroupConfig.fromProps(
                Map.of(
                        ShareGroupConfig.SHARE_GROUP_MIN_RECORD_LOCK_DURATION_MS_CONFIG, 1_000,
                        ShareGroupConfig.SHARE_GROUP_MAX_RECORD_LOCK_DURATION_MS_CONFIG, 3_600_000,
                        ShareGroupConfig.SHARE_GROUP_MIN_DELIVERY_COUNT_LIMIT_CONFIG, 2,
                        ShareGroupConfig.SHARE_GROUP_MAX_DELIVERY_COUNT_LIMIT_CONFIG, 25,
                        ShareGroupConfig.SHARE_GROUP_MIN_PARTITION_MAX_RECORD_LOCKS_CONFIG, 100,
                        ShareGroupConfig.SHARE_GROUP_MAX_PARTITION_MAX_RECORD_LOCKS_CONFIG,
                                10_000));
    }
}
