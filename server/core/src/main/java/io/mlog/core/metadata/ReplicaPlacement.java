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
 * Chooses the brokers of new partitions: the first replicas go round the active brokers from a
 * rotating start; each further one goes to a rack that has none of the partition yet, then to the
 * broker with the fewest replicas, then to the next one round. When more replicas are requested
 * than there are active brokers, the rest is placed by the same rules on brokers that are down, and
 * gets in sync after they come back. One use for one decision.
 *
 * <p>From {@link MetadataLevel} 9 on, {@link EvenPlacement} chooses instead.
 */
final class ReplicaPlacement {
    private final MetadataImage image;
    private final List<BrokerImage> live;
    private final List<BrokerImage> away;
    private final Map<Integer, Integer> replicaCounts = new HashMap<>();

    ReplicaPlacement(MetadataImage image) {
        this.image = image;
        live = brokers(image, BrokerImage::active);
        away =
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
        return Math.min(mostReplicas(), live.size() + away.size() - (int) leaving);
    }

    /** How many replicas a new partition may have. */
    private int mostReplicas() {
        return live.isEmpty()
                ? 0
                : Math.min(live.size() + away.size(), MetadataLimits.REPLICAS_OF_PARTITION);
    }

    /**
     * Brokers for each of {@code partitions} new partitions.
     *
     * @param existing the topic's other partitions
     * @param start where the round of first replicas begins; any number
     * @throws io.mlog.model.MlogException INVALID_REPLICATION_FACTOR when there are too few brokers
     *     for {@code replicas}, or none is live
     */
    List<List<Integer>> place(
            List<PartitionImage> existing, int partitions, int replicas, int start) {
        if (replicas < 1 || replicas > mostReplicas()) {
            throw new MlogException(
                    ErrorCode.INVALID_REPLICATION_FACTOR,
                    "replication factor %d is invalid: it must be 1 to %d with %s online%s"
                            .formatted(
                                    replicas,
                                    mostReplicas(),
                                    Plural.of(live.size(), "broker"),
                                    away.isEmpty() ? "" : " and " + away.size() + " offline"));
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
        take(live.get(first), chosen, racks);
        while (chosen.size() < replicas) {
            List<BrokerImage> brokers = chosen.size() < live.size() ? live : away;
            take(best(brokers, first, chosen, racks), chosen, racks);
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

    private void take(BrokerImage broker, List<Integer> chosen, Set<String> racks) {
        chosen.add(broker.id());
        racks.add(broker.failureDomain());
        count(broker.id());
    }

    private void count(int broker) {
        replicaCounts.merge(broker, 1, Integer::sum);
    }
}
