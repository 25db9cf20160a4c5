package io.mlog.broker.replica;

import io.mlog.model.TopicIdPartition;
import io.mlog.partitions.FetchPosition;
import io.mlog.partitions.FetchTarget;
import io.mlog.services.ReplicaFetchPartition;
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
 * The asks of one fetcher, one for each partition: those that wait at the leader, those for the
 * next request, and those that pause. Owner: the fetcher's thread; uses neither clock nor network.
 * A partition is requested again only after its last ask was answered or became void, so an answer
 * is never ambiguous. Bounded by the partitions that this broker follows: a partition with nothing
 * to fetch from this leader is removed.
 */
final class PartitionFetches {
    private final int leaderId;
    private final FetcherLimits limits;
    private final ReplicationThrottle throttle;
    private final RandomGenerator random;
    private final Pauses pauses;
    private final Map<TopicIdPartition, PartitionFetchState> followed = new LinkedHashMap<>();
    private final ArrayDeque<PartitionFetchState> wanting = new ArrayDeque<>();

    /** The partitions that {@link #next} is pausing, by their number of failures in a row. */
    private final Map<Integer, List<Paused>> failed = new TreeMap<>();

    private int standing;

    /** Schedules the ends of pauses. */
    interface Pauses {
        /** Runs {@code resume} on the fetcher's thread after that time. */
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

    /** Number of asks that wait at the leader. */
    int standing() {
        return standing;
    }

    /** The partition may have a new position to fetch. */
    void wake(FetchTarget partition) {
        TopicIdPartition id =
                new TopicIdPartition(partition.topicId(), partition.name().partition());
        PartitionFetchState known = followed.get(id);
        if (known == null) {
            PartitionFetchState fresh = new PartitionFetchState(id, partition);
            followed.put(id, fresh);
            wanting.add(fresh);
            return;
        }
        known.is(partition);
        if (known.state() == PartitionFetchState.State.PAUSED && hasMovedOn(known)) {
            known.resume();
            wanting.add(known);
        }
    }

    private static boolean hasMovedOn(PartitionFetchState paused) {
        Optional<FetchPosition> position = paused.partition().position();
        return position.isEmpty() || !paused.repeats(position.get());
    }

    /** Takes the asks for the next request: from now on they wait at the leader. */
    List<ReplicaFetchPartition> next() {
        List<ReplicaFetchPartition> asks = new ArrayList<>();
        for (PartitionFetchState next = wanting.poll(); next != null; next = wanting.poll()) {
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
                    next.ask(position);
                    standing++;
                    asks.add(ask(next.id(), position));
                }
            }
            if (asks.size() == limits.maxAsks()) {
                break;
            }
        }
        if (!failed.isEmpty()) {
            pauseFailed();
        }
        return asks;
    }

    private ReplicaFetchPartition ask(TopicIdPartition id, FetchPosition position) {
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

    /** A pause has ended by its timer, unless it was ended earlier. */
    private void pauseOver(Paused paused) {
        if (paused.partition.isInPause(paused.pause)) {
            paused.partition.resume();
            wanting.add(paused.partition);
        }
    }

    /** The partition whose ask waits at the leader under that id; null when there is none. */
    @Nullable PartitionFetchState asked(TopicIdPartition id) {
        PartitionFetchState known = followed.get(id);
        return known != null && known.state() == PartitionFetchState.State.ASKED ? known : null;
    }

    /** The partition's ask was answered; the partition waits for the next request. */
    void answered(PartitionFetchState partition) {
        partition.answered();
        standing--;
        wanting.add(partition);
    }

    /** No waiting ask will be answered: all are to be requested again. */
    void voidStanding() {
        for (PartitionFetchState each : followed.values()) {
            if (each.state() == PartitionFetchState.State.ASKED) {
                each.unanswered();
                wanting.add(each);
            }
        }
        standing = 0;
    }

    /** Removes all partitions and returns them. */
    List<FetchTarget> forgetAll() {
        List<FetchTarget> all =
                followed.values().stream().map(PartitionFetchState::partition).toList();
        followed.clear();
        wanting.clear();
        standing = 0;
        return all;
    }
}
