package io.mlog.systemtests.groups;

import java.time.Duration;
import java.util.Map;

/** The two ways in which Kafka's consumers are members of a group. */
enum Protocol {
    CLASSIC,
    KIP_848;

    private static final Duration CLASSIC_HEARTBEAT = Duration.ofSeconds(1);

    /** The time after which a silent member is removed. For KIP-848, this is a group config. */
    Duration sessionTimeout() {
        return switch (this) {
            case CLASSIC -> Duration.ofSeconds(6);
            case KIP_848 -> Duration.ofSeconds(10);
        };
    }

    /**
     * The time that the consumers add to a change that takes this many rebalances.
     *
     * <p>The cooperative assignor needs two, and the first member that revokes a partition starts
     * the second. A member whose SyncGroup request arrives after that revokes its partition in a
     * further rebalance, with Kafka too (KAFKA-14016). Each takes a heartbeat interval. A new
     * member takes partitions from at most three others, so at most two rebalances are added.
     */
    Duration timeOfAddedRebalances(int rebalances) {
        return switch (this) {
            case CLASSIC -> CLASSIC_HEARTBEAT.multipliedBy(Math.clamp(rebalances - 2, 0, 2));
            case KIP_848 -> Duration.ZERO;
        };
    }

    Map<String, Object> settings() {
        return switch (this) {
            case CLASSIC ->
                    Map.of(
                            "group.protocol",
                            "classic",
                            "session.timeout.ms",
                            Math.toIntExact(sessionTimeout().toMillis()),
                            "heartbeat.interval.ms",
                            Math.toIntExact(CLASSIC_HEARTBEAT.toMillis()),
                            "partition.assignment.strategy",
                            "org.apache.kafka.clients.consumer.CooperativeStickyAssignor");
            case KIP_848 -> Map.of("group.protocol", "consumer");
        };
    }
}
