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
    private int standing;

    /** Schedules the ends of pauses. */
    interface Pauses {
        /** Calls {@link PartitionFetches#pauseOver} with the same numbers after that time. */
        void begin(PartitionFetchState partition, int pause, long delayMs);
    }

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
                pause(next, limits.partitionPauses().delayMs(next.failed(), random));
            } else {
                long throttledMs = throttle.delayMs(next.id());
                if (throttledMs > 0) {
                    pause(next, throttledMs);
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

    private void pause(PartitionFetchState partition, long delayMs) {
        pauses.begin(partition, partition.pause(), delayMs);
    }

    /** A pause has ended by its timer, unless it was ended earlier. */
    void pauseOver(PartitionFetchState partition, int pause) {
        if (partition.isInPause(pause)) {
            partition.resume();
            wanting.add(partition);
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
