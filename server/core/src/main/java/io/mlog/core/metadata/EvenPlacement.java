package io.mlog.core.metadata;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.PartitionImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Assigns the replicas of new partitions from metadata version 9 on (see {@link MetadataLevel}). It
 * ranks brokers as the balancer does: by rack, then by their counts within the topic, then by their
 * counts in the whole cluster. Offline brokers, and after them brokers that are being
 * decommissioned, get a replica only if no other broker is left.
 *
 * <p>Every broker must reach the same result, so a change to this class needs a new metadata
 * version. That is why it shares no code with the balancer's planner. An instance is used only
 * once.
 */
final class EvenPlacement {
    private final List<Candidate> brokers;
    private final int start;

    /** A broker with its counts, including the partitions placed so far. */
    private static final class Candidate {
        final BrokerImage broker;
        final String rack;
        int replicas;
        int leaders;
        int topicReplicas;
        int topicLeaders;

        Candidate(BrokerImage broker) {
            this.broker = broker;
            this.rack = broker.failureDomain();
        }

        int tier() {
            return broker.leaving() ? 2 : broker.active() ? 0 : 1;
        }

        void addReplicas(int count) {
            replicas += count;
            topicReplicas += count;
        }
    }

    /**
     * @param existing the topic's other partitions
     * @param start any number; it decides between brokers that are equally good
     */
    EvenPlacement(MetadataImage image, List<PartitionImage> existing, int start) {
        this.start = start;
        Map<Integer, Candidate> byId = new TreeMap<>();
        image.brokers().forEach((id, broker) -> byId.put(id, new Candidate(broker)));
        byId.forEach((id, broker) -> {
            broker.replicas = image.summary().replicas().getOrDefault(id, 0);
            broker.leaders = image.summary().preferredLeaders().getOrDefault(id, 0);
        });
        for (PartitionImage partition : existing) {
            List<Integer> target = partition.targetReplicas();
            target.forEach(id -> Objects.requireNonNull(byId.get(id)).topicReplicas++);
            Objects.requireNonNull(byId.get(target.getFirst())).topicLeaders++;
        }
        brokers = List.copyOf(byId.values());
    }

    /** Requires an active broker, and at least {@code replicas} registered ones. */
    List<List<Integer>> place(int partitions, int replicas) {
        List<List<Candidate>> placed = new ArrayList<>(partitions);
        for (int i = 0; i < partitions; i++) {
            placed.add(new ArrayList<>(List.of(nextLeader())));
        }
        for (int i = 0; i < partitions; i++) {
            List<Candidate> chosen = placed.get(i);
            while (chosen.size() < replicas) {
                chosen.add(nextFollower(chosen, i));
            }
        }
        boolean improved = true;
        while (improved) {
            improved = false;
            for (List<Candidate> chosen : placed) {
                improved |= improveFollowers(chosen);
            }
        }
        return placed.stream()
                .map(chosen -> chosen.stream().map(each -> each.broker.id()).toList())
                .toList();
    }

    private Candidate nextLeader() {
        Candidate leader =
                least(
                        start,
                        each -> each.broker.active(),
                        Comparator.comparingInt(Candidate::tier)
                                .thenComparingInt(each -> each.topicLeaders)
                                .thenComparingInt(each -> each.leaders)
                                .thenComparingInt(each -> each.replicas));
        leader.leaders++;
        leader.topicLeaders++;
        leader.addReplicas(1);
        return leader;
    }

    /** Breaks ties differently in each round, so that many brokers share a failed leader's load. */
    private Candidate nextFollower(List<Candidate> chosen, int partition) {
        Candidate follower =
                least(
                        brokers.indexOf(chosen.getFirst()) + 1 + partition / brokers.size(),
                        each -> !chosen.contains(each),
                        Comparator.comparingInt(Candidate::tier)
                                .thenComparingInt(each -> inRack(chosen, each.rack))
                                .thenComparingInt(each -> each.topicReplicas)
                                .thenComparingInt(each -> each.replicas));
        follower.addReplicas(1);
        return follower;
    }

    /**
     * Moves one follower to a broker with fewer replicas. The last partitions have few brokers to
     * choose from, which can leave replica counts that differ by two.
     */
    private boolean improveFollowers(List<Candidate> chosen) {
        for (int i = 1; i < chosen.size(); i++) {
            Candidate from = chosen.get(i);
            for (Candidate to : brokers) {
                int gap = from.topicReplicas - to.topicReplicas;
                if ((gap > 1 || (gap == 1 && from.replicas - to.replicas > 1))
                        && to.tier() == from.tier()
                        && !chosen.contains(to)
                        && (to.rack.equals(from.rack)
                                || inRack(chosen, to.rack) < inRack(chosen, from.rack))) {
                    chosen.set(i, to);
                    from.addReplicas(-1);
                    to.addReplicas(1);
                    return true;
                }
            }
        }
        return false;
    }

    private Candidate least(int first, Predicate<Candidate> allowed, Comparator<Candidate> order) {
        Candidate best = null;
        for (int i = 0; i < brokers.size(); i++) {
            Candidate each = brokers.get(Math.floorMod((long) first + i, brokers.size()));
            if (allowed.test(each) && (best == null || order.compare(each, best) < 0)) {
                best = each;
            }
        }
        return Objects.requireNonNull(best);
    }

    private static int inRack(List<Candidate> chosen, String rack) {
        int count = 0;
        for (Candidate each : chosen) {
            count += each.rack.equals(rack) ? 1 : 0;
        }
        return count;
    }
}
