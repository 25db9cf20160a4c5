package io.mlog.partitions;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicChange;
import io.mlog.core.metadata.image.TopicImage;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Divides a limit that applies to each broker among the <i>replica sets</i>: the groups of
 * partitions that have their replicas on the same brokers.
 *
 * <p>Every broker of a set hosts all of its partitions, so each leader knows what the set uses
 * without asking another broker, and a failover changes nothing. The fractions of the sets that
 * include a broker add up to at most 1, so leaders cannot overfill a common follower. Half of the
 * limit is divided equally among a broker's sets, and half by their number of partitions. Guarded
 * by the monitor of the {@link ProducerBudget}.
 */
final class ReplicaSetShares {
    private final Map<List<Integer>, Integer> partitionsBySet = new HashMap<>();
    private final Map<Integer, Integer> partitionsByBroker = new HashMap<>();
    private final Map<Integer, Integer> setsByBroker = new HashMap<>();
    private MetadataImage counted = MetadataImage.EMPTY;

    ReplicaSetShares(MetadataImage image) {
        follow(image);
    }

    /**
     * Counts the partitions that have changed since the last image.
     *
     * @return whether a partition was added, removed or reassigned
     */
    boolean follow(MetadataImage image) {
        List<TopicChange> changes =
                TopicChange.between(counted, image).stream()
                        .filter(ReplicaSetShares::changesReplicas)
                        .toList();
        changes.forEach(change -> change.countPartitions(this::count));
        counted = image;
        return !changes.isEmpty();
    }

    private static boolean changesReplicas(TopicChange change) {
        TopicImage before = change.before();
        TopicImage after = change.after();
        return before == null
                || after == null
                || before.partitions().size() != after.partitions().size()
                || IntStream.range(0, after.partitions().size())
                        .anyMatch(i -> !replicas(before, i).equals(replicas(after, i)));
    }

    private static List<Integer> replicas(TopicImage topic, int partition) {
        return topic.partitions().get(partition).replicas();
    }

    private void count(PartitionImage partition, int sign) {
        List<Integer> brokers = sorted(partition.replicas());
        int setsBefore = partitionsBySet.size();
        add(partitionsBySet, brokers, sign);
        for (Integer broker : brokers) {
            add(partitionsByBroker, broker, sign);
            add(setsByBroker, broker, partitionsBySet.size() - setsBefore);
        }
    }

    private static <K> void add(Map<K, Integer> counts, K key, int amount) {
        if (counts.merge(key, amount, Integer::sum) == 0) {
            counts.remove(key);
        }
    }

    /** The hash code of a set is the sum of its broker IDs, which hundreds of sets would share. */
    private static List<Integer> sorted(Collection<Integer> brokers) {
        Integer[] ids = brokers.toArray(Integer[]::new);
        Arrays.sort(ids);
        return List.of(ids);
    }

    /** How many partitions have their replicas on exactly these brokers; at least 1. */
    int partitions(Set<Integer> brokers) {
        return partitionsBySet.getOrDefault(sorted(brokers), 1);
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
