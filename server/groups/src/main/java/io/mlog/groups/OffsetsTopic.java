package io.mlog.groups;

import io.mlog.model.InternalTopic;

/**
 * The topic that keeps groups and their committed offsets, in Kafka's format. Which partition a
 * group belongs to depends on the number of partitions, so that never changes.
 */
public final class OffsetsTopic {
    /** Kafka's name of the topic. */
    public static final String NAME = "__consumer_offsets";

    /**
     * Kafka has 50. A coordinator keeps half a MiB for each of its partitions, and 8 spread the
     * groups over as many brokers as a cluster of ours has.
     */
    public static final int PARTITIONS = InternalTopic.CONSUMER_OFFSETS.partitions();

    private OffsetsTopic() {}

    /** The partition that keeps the group, computed like Kafka's coordinator does. */
    public static int partitionFor(String group) {
        int hash = group.hashCode();
        return (hash == Integer.MIN_VALUE ? 0 : Math.abs(hash)) % PARTITIONS;
    }
}
