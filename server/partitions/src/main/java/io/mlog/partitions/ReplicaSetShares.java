package io.mlog.partitions;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Divides a limit that applies to each broker among the <i>replica sets</i>: the groups of
 * partitions that have their replicas on the same brokers.
 *
 * <p>Every broker of a set hosts all of its partitions, so each leader knows what the set uses
 * without asking another broker, and a failover changes nothing. The fractions of the sets that
 * include a broker add up to at most 1, so leaders cannot overfill a common follower. Half of the
 * limit is divided equally among a broker's sets, and half by their number of partitions.
 */
final class ReplicaSetShares {
    private final Map<Set<Integer>, Integer> partitionsBySet = new HashMap<>();
    private final Map<Integer, Integer> partitionsByBroker = new HashMap<>();
    private final Map<Integer, Integer> setsByBroker = new HashMap<>();

    ReplicaSetShares(MetadataImage image) {
        for (TopicImage topic : image.topicsByName().values()) {
            for (PartitionImage partition : topic.partitions()) {
                partitionsBySet.merge(Set.copyOf(partition.replicas()), 1, Integer::sum);
            }
        }
        partitionsBySet.forEach((brokers, partitions) -> {
            for (Integer broker : brokers) {
                partitionsByBroker.merge(broker, partitions, Integer::sum);
                setsByBroker.merge(broker, 1, Integer::sum);
            }
        });
    }

    /** How many partitions have their replicas on exactly these brokers; at least 1. */
    int partitions(Set<Integer> brokers) {
        return partitionsBySet.getOrDefault(brokers, 1);
    }

    /** The fraction of the limit that those partitions may use together. */
    double fraction(Set<Integer> brokers) {
        double least = 1;
        for (Integer broker : brokers) {
            double equal = 1.0 / setsByBroker.getOrDefault(broker, 1);
            double weighted =
                    (double) partitions(brokers) / partitionsByBroker.getOrDefault(broker, 1);
            least = Math.min(least, (equal + weighted) / 2);
        }
        return least;
    }
}
