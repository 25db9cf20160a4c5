package io.mlog.broker.replica;

import io.mlog.model.TopicIdPartition;
import io.mlog.partitions.FetchPosition;
import io.mlog.partitions.FetchTarget;
import io.mlog.services.replication.ReplicaFetchPartition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The fetch states of one fetcher's partitions. Each partition has a fetch pending at the leader,
 * is ready for the next request, or is paused. Owner: the fetcher's thread; uses neither clock nor
 * network.
 *
 * <p>A partition is requested again only after its last fetch has completed or was abandoned, so a
 * response is never ambiguous. The size is bounded by the partitions that this broker follows,
 * because a partition with nothing to fetch from this leader is removed.
 */
final class PartitionFetches {
    private final int leaderId;
    private final FetcherLimits limits;
    private final ReplicationThrottle throttle;
    private final RandomGenerator random;
    private final Pauses pauses;
    private final Map<TopicIdPartition, PartitionFetchState> followed = new LinkedHashMap<>();
    private final ArrayDeque<PartitionFetchState> ready = new ArrayDeque<>();

    /** The partitions that {@link #next} is pausing, by their number of consecutive failures. */
    private final Map<Integer, List<Paused>> failed = new TreeMap<>();

    private int pendingCount;

    /** Schedules the ends of pauses. */
    interface Pauses {
        /** Runs {@code resume} on the fetcher's thread after {@code delayMs}. */
        void begin(long delayMs, Runnable resume);
    }

    /** A partition and the number of its pause. */
    private record Paused(PartitionFetchState partition, int pause) {}

    PartitionFetches(
            int leaderId,
            FetcherLimits limits,
            ReplicationThrottle throttle,
            RandomGenerator random,
            Pauses pauses) {
        this.leaderId = leaderId;
        this.limits = limits;
        this.throttle = throttle;
        this.random = random;
        this.pauses = pauses;
    }

    /** The number of partitions with a fetch pending at the leader. */
    int pendingCount() {
        return pendingCount;
    }

    /** Signals that the partition may have a new position to fetch. */
    void wake(FetchTarget partition) {
        TopicIdPartition id =
                new TopicIdPartition(partition.topicId(), partition.name().partition());
        PartitionFetchState known = followed.get(id);
        if (known == null) {
            PartitionFetchState fresh = new PartitionFetchState(id, partition);
            followed.put(id, fresh);
            ready.add(fresh);
            return;
        }
        known.replaceReplica(partition);
        if (known.state() == PartitionFetchState.State.PAUSED && hasNewPosition(known)) {
            known.resume();
            ready.add(known);
        }
    }

    private static boolean hasNewPosition(PartitionFetchState paused) {
        Optional<FetchPosition> position = paused.partition().position();
        return position.isEmpty() || !paused.repeats(position.get());
    }

    /** Returns the partitions for the next fetch request, and marks their fetches as pending. */
    List<ReplicaFetchPartition> next() {
        List<ReplicaFetchPartition> partitions = new ArrayList<>();
        for (PartitionFetchState next = ready.poll(); next != null; next = ready.poll()) {
            FetchPosition position = next.partition().position().orElse(null);
            if (position == null || position.leaderId() != leaderId) {
                followed.remove(next.id());
            } else if (next.repeats(position)) {
                failed.computeIfAbsent(next.failed(), _ -> new ArrayList<>())
                        .add(new Paused(next, next.pause()));
            } else {
                long throttledMs = throttle.delayMs(next.id());
                if (throttledMs > 0) {
                    pause(List.of(new Paused(next, next.pause())), throttledMs);
                } else {
                    next.beginFetch(position);
                    pendingCount++;
                    partitions.add(fetchPartition(next.id(), position));
                }
            }
            if (partitions.size() == limits.maxAsks()) {
                break;
            }
        }
        if (!failed.isEmpty()) {
            pauseFailed();
        }
        return partitions;
    }

    private ReplicaFetchPartition fetchPartition(TopicIdPartition id, FetchPosition position) {
        return new ReplicaFetchPartition(
                id,
                position.leaderEpoch(),
                position.fetchOffset(),
                position.lastFetchedEpoch(),
                position.logStartOffset(),
                throttle.mostBytes(id, limits.maxPartitionBytes()));
    }

    /**
     * Partitions that have failed together share a timer and their next request. A leader that is
     * still creating a large topic rejects thousands at once.
     */
    private void pauseFailed() {
        failed.forEach((failures, partitions) ->
                pause(partitions, limits.partitionPauses().delayMs(failures, random)));
        failed.clear();
    }

    private void pause(List<Paused> partitions, long delayMs) {
        pauses.begin(delayMs, () -> partitions.forEach(this::pauseOver));
    }

    /** Resumes the partition when its timer fires, unless that pause has already ended. */
    private void pauseOver(Paused paused) {
        if (paused.partition.isInPause(paused.pause)) {
            paused.partition.resume();
            ready.add(paused.partition);
        }
    }

    /**
     * Returns the state of the partition if it has a fetch pending at the leader, and otherwise
     * null.
     */
    @Nullable PartitionFetchState pendingFetch(TopicIdPartition id) {
        PartitionFetchState known = followed.get(id);
        return known != null && known.state() == PartitionFetchState.State.PENDING ? known : null;
    }

    /** Completes the partition's pending fetch, and queues the partition for the next request. */
    void completeFetch(PartitionFetchState partition) {
        partition.completeFetch();
        pendingCount--;
        ready.add(partition);
    }

    /** Abandons all pending fetches, and queues their partitions to be requested again. */
    void abandonPending() {
        for (PartitionFetchState each : followed.values()) {
            if (each.state() == PartitionFetchState.State.PENDING) {
                each.abandonFetch();
                ready.add(each);
            }
        }
        pendingCount = 0;
    }

    /** Removes all partitions and returns them. */
    List<FetchTarget> forgetAll() {
        List<FetchTarget> all =
                followed.values().stream().map(PartitionFetchState::partition).toList();
        followed.clear();
        ready.clear();
        pendingCount = 0;
        return all;
    }
}
