package io.mlog.core.metadata;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.MetadataLimits;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Assigns the replicas of new partitions. Preferred leaders are assigned round-robin to the active
 * brokers, from a varying start. For each further replica, it prefers a rack without a replica of
 * the partition, then the broker with the fewest replicas, then the next broker in round-robin
 * order. If the replication factor exceeds the number of active brokers, the remaining replicas are
 * assigned to offline brokers by the same rules, and catch up when those brokers return. An
 * instance is used for one decision only.
 *
 * <p>From metadata version 9 on (see {@link MetadataLevel}), {@link EvenPlacement} assigns the
 * replicas instead.
 */
final class ReplicaPlacement {
    private final MetadataImage image;
    private final List<BrokerImage> live;
    private final List<BrokerImage> offline;
    private final Map<Integer, Integer> replicaCounts = new HashMap<>();

    ReplicaPlacement(MetadataImage image) {
        this.image = image;
        live = brokers(image, BrokerImage::active);
        offline =
                image.level() < MetadataLevel.REPLICAS_AWAY
                        ? List.of()
                        : brokers(image, broker -> !broker.active());
    }

    private static List<BrokerImage> brokers(
            MetadataImage image, Predicate<BrokerImage> condition) {
        return image.brokers().values().stream()
                .filter(condition)
                .sorted(Comparator.comparingInt(BrokerImage::id))
                .toList();
    }

    /** The number of brokers that can take replicas and are not being decommissioned. */
    int stayingBrokers() {
        long leaving = image.brokers().values().stream().filter(BrokerImage::leaving).count();
        return Math.min(maxReplicationFactor(), live.size() + offline.size() - (int) leaving);
    }

    /** The largest replication factor that a new partition may have. */
    private int maxReplicationFactor() {
        return live.isEmpty()
                ? 0
                : Math.min(live.size() + offline.size(), MetadataLimits.REPLICAS_OF_PARTITION);
    }

    /**
     * Returns the replica assignment of each of {@code partitions} new partitions.
     *
     * @param existing the topic's other partitions
     * @param start where the round-robin of preferred leaders starts; any number
     * @throws io.mlog.model.MlogException INVALID_REPLICATION_FACTOR if there are too few brokers
     *     for {@code replicas}, or none is live
     */
    List<List<Integer>> place(
            List<PartitionImage> existing, int partitions, int replicas, int start) {
        if (replicas < 1 || replicas > maxReplicationFactor()) {
            throw new MlogException(
                    ErrorCode.INVALID_REPLICATION_FACTOR,
                    "replication factor %d is invalid: it must be 1 to %d with %s online%s"
                            .formatted(
                                    replicas,
                                    maxReplicationFactor(),
                                    Plural.of(live.size(), "broker"),
                                    offline.isEmpty()
                                            ? ""
                                            : " and " + offline.size() + " offline"));
        }
        if (image.level() >= MetadataLevel.BALANCING) {
            return new EvenPlacement(image, existing, start).place(partitions, replicas);
        }
        for (TopicImage topic : image.topicsByName().values()) {
            for (PartitionImage partition : topic.partitions()) {
                partition.replicas().forEach(this::count);
            }
        }
        List<List<Integer>> placed = new ArrayList<>(partitions);
        for (int i = 0; i < partitions; i++) {
            placed.add(placeOne(replicas, Math.floorMod((long) start + i, live.size())));
        }
        return placed;
    }

    private List<Integer> placeOne(int replicas, int first) {
        List<Integer> chosen = new ArrayList<>(replicas);
        Set<String> racks = new HashSet<>();
        assign(live.get(first), chosen, racks);
        while (chosen.size() < replicas) {
            List<BrokerImage> brokers = chosen.size() < live.size() ? live : offline;
            assign(best(brokers, first, chosen, racks), chosen, racks);
        }
        return chosen;
    }

    private BrokerImage best(
            List<BrokerImage> brokers, int first, List<Integer> chosen, Set<String> racks) {
        BrokerImage best = brokers.getFirst();
        long bestCost = Long.MAX_VALUE;
        for (int distance = 1; distance <= brokers.size(); distance++) {
            BrokerImage candidate = brokers.get((first + distance) % brokers.size());
            long cost =
                    (racks.contains(candidate.failureDomain()) ? 1L << 32 : 0)
                            + replicaCounts.getOrDefault(candidate.id(), 0);
            if (cost < bestCost && !chosen.contains(candidate.id())) {
                best = candidate;
                bestCost = cost;
            }
        }
        return best;
    }

    private void assign(BrokerImage broker, List<Integer> chosen, Set<String> racks) {
        chosen.add(broker.id());
        racks.add(broker.failureDomain());
        count(broker.id());
    }

    private void count(int broker) {
        replicaCounts.merge(broker, 1, Integer::sum);
    }
}
