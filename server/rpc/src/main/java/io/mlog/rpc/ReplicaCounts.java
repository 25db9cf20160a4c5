package io.mlog.rpc;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import java.util.HashMap;
import java.util.Map;

/**
 * A broker's share of the work, in partitions.
 *
 * @param replicas number of partitions of which it has a replica
 * @param leads number of partitions that it leads
 * @param outOfSync number of partitions in which its replica is not in sync
 */
record ReplicaCounts(int replicas, int leads, int outOfSync) {
    static final ReplicaCounts NONE = new ReplicaCounts(0, 0, 0);

    /** The counts of every broker that has a replica, by broker id. */
    static Map<Integer, ReplicaCounts> byBroker(MetadataImage image) {
        Map<Integer, ReplicaCounts> counts = new HashMap<>();
        for (TopicImage topic : image.topicsByName().values()) {
            for (PartitionImage partition : topic.partitions()) {
                for (int broker : partition.replicas()) {
                    counts.merge(broker, of(broker, partition), ReplicaCounts::plus);
                }
            }
        }
        return counts;
    }

    private static ReplicaCounts of(int broker, PartitionImage partition) {
        return new ReplicaCounts(
                1, partition.leader() == broker ? 1 : 0, partition.isr().contains(broker) ? 0 : 1);
    }

    private ReplicaCounts plus(ReplicaCounts other) {
        return new ReplicaCounts(
                replicas + other.replicas, leads + other.leads, outOfSync + other.outOfSync);
    }
}
