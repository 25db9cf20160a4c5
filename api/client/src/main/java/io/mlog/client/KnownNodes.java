package io.mlog.client;

import io.mlog.model.HostPort;
import io.mlog.model.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The known nodes: the configured addresses and those named in replies, and the last known leader
 * of each partition and coordinator of each group. Owned by the event loop.
 *
 * <p>At most {@value #MAX_LEARNED} addresses are learned; partitions and groups are limited by the
 * number in use.
 */
final class KnownNodes {
    private static final int MAX_LEARNED = 100;

    private final List<HostPort> addresses;
    private final int given;
    private final Map<TopicPartition, HostPort> leaders = new HashMap<>();
    private final Map<String, HostPort> coordinators = new HashMap<>();
    private final Map<TopicPartition, Integer> replicas = new HashMap<>();
    private int at;

    KnownNodes(List<HostPort> given) {
        this.addresses = new ArrayList<>(given);
        this.given = given.size();
    }

    /** The node for requests that any node can answer: the last one that answered. */
    HostPort any() {
        return addresses.get(at);
    }

    /** Moves on to the next address when {@code address} is the present one. */
    void failed(HostPort address) {
        leaders.values().removeIf(address::equals);
        coordinators.values().removeIf(address::equals);
        if (any().equals(address)) {
            at = (at + 1) % addresses.size();
        }
    }

    Optional<HostPort> leader(TopicPartition partition) {
        return Optional.ofNullable(leaders.get(partition));
    }

    void leads(TopicPartition partition, HostPort leader) {
        leaders.put(partition, leader);
        learn(leader);
    }

    private void learn(HostPort address) {
        if (!addresses.contains(address) && addresses.size() < given + MAX_LEARNED) {
            addresses.add(address);
        }
    }

    Optional<HostPort> coordinator(String group) {
        return Optional.ofNullable(coordinators.get(group));
    }

    /**
     * {@code from} does not coordinate the group, and has named the coordinator, or does not know
     * it.
     */
    void coordinatorRefused(String group, HostPort from, Optional<HostPort> elsewhere) {
        coordinators.remove(group, from);
        if (elsewhere.isEmpty() && any().equals(from)) {
            at = (at + 1) % addresses.size();
        }
        elsewhere.ifPresent(coordinator -> {
            coordinators.put(group, coordinator);
            learn(coordinator);
        });
    }

    /**
     * The node for a read that any replica can serve: the first configured address that has not
     * failed, or the leader after all of them; empty when the leader is unknown.
     */
    Optional<HostPort> replica(TopicPartition partition) {
        int candidate = replicas.getOrDefault(partition, 0);
        return candidate < given ? Optional.of(addresses.get(candidate)) : leader(partition);
    }

    /**
     * Moves on to the next candidate for {@link #replica}; after the leader the first one again.
     */
    void replicaFailed(TopicPartition partition) {
        int candidate = replicas.getOrDefault(partition, 0);
        replicas.put(partition, candidate < given ? candidate + 1 : 0);
    }

    void forgetLeader(TopicPartition partition) {
        leaders.remove(partition);
    }

    /**
     * {@code from} does not lead the partition. It has named the leader, or knows none better than
     * itself: a node that is cut off from the others may still name itself. Then another node is
     * asked next, even if {@code from} has a second address among the configured ones.
     */
    void leaderRefused(TopicPartition partition, HostPort from, Optional<HostPort> elsewhere) {
        if (leaders.remove(partition, from) && elsewhere.isEmpty()) {
            at = (at + 1) % addresses.size();
        }
        elsewhere.ifPresent(leader -> leads(partition, leader));
    }

    /** Every address, the configured ones first. */
    List<HostPort> all() {
        return List.copyOf(addresses);
    }
}
