package io.mlog.broker.replica;

import io.mlog.model.TopicIdPartition;
import io.mlog.partitions.FetchPosition;
import io.mlog.partitions.FetchTarget;
import org.jspecify.annotations.Nullable;

/**
 * The fetch state of one partition in one fetcher. It exists while the partition has something to
 * fetch from that leader. Owner: the fetcher's thread.
 *
 * <pre>
 * state    event                                            next
 * READY    it is included in a fetch request                PENDING
 * READY    its last fetch made no progress, or is throttled PAUSED
 * READY    it has nothing to fetch from this leader         removed
 * PENDING  the fetch completes, or the session ends         READY
 * PAUSED   the pause ends, or its fetch position changes    READY
 * </pre>
 */
final class PartitionFetchState {
    /** The states of a partition. */
    enum State {
        /** The partition waits to be included in the next fetch request. */
        READY,
        /** The partition has a fetch pending at the leader. */
        PENDING,
        /** The partition is backing off or throttled, and fetches again after the pause. */
        PAUSED
    }

    private final TopicIdPartition id;
    private FetchTarget partition;
    private State state = State.READY;

    /** The position of the fetch that is pending at the leader, or of the last fetch. */
    private @Nullable FetchPosition fetchPosition;

    /**
     * Whether the fetch at {@link #fetchPosition} has completed. The same position may then be
     * fetched again only after a pause.
     */
    private boolean completed;

    private int failures;
    private int pauses;

    PartitionFetchState(TopicIdPartition id, FetchTarget partition) {
        this.id = id;
        this.partition = partition;
    }

    TopicIdPartition id() {
        return id;
    }

    FetchTarget partition() {
        return partition;
    }

    State state() {
        return state;
    }

    /** The position of the fetch that is pending at the leader. */
    FetchPosition pendingPosition() {
        FetchPosition position = fetchPosition;
        if (state != State.PENDING || position == null) {
            throw new IllegalStateException(
                    "no fetch of " + partition.name() + " is pending: " + state);
        }
        return position;
    }

    /** Replaces the local replica, which may have been reopened. */
    void replaceReplica(FetchTarget replica) {
        partition = replica;
    }

    /**
     * Whether fetching at {@code position} would repeat a completed fetch that made no progress.
     */
    boolean repeats(FetchPosition position) {
        return completed && position.equals(fetchPosition);
    }

    void beginFetch(FetchPosition position) {
        require(State.READY);
        if (!position.equals(fetchPosition)) {
            failures = 0;
        }
        fetchPosition = position;
        completed = false;
        state = State.PENDING;
    }

    /** Completes the pending fetch, so that the partition is ready for the next one. */
    void completeFetch() {
        require(State.PENDING);
        completed = true;
        state = State.READY;
    }

    /** Abandons the pending fetch, which gets no response because its session has ended. */
    void abandonFetch() {
        require(State.PENDING);
        state = State.READY;
    }

    /** Counts a fetch that made no progress, and returns the number of consecutive such fetches. */
    int failed() {
        require(State.READY);
        return ++failures;
    }

    /** Begins a pause; returns its number. */
    int pause() {
        require(State.READY);
        state = State.PAUSED;
        return ++pauses;
    }

    boolean isInPause(int pause) {
        return state == State.PAUSED && pauses == pause;
    }

    /** Ends the pause, so that the same position may be fetched again. */
    void resume() {
        require(State.PAUSED);
        completed = false;
        state = State.READY;
    }

    private void require(State expected) {
        if (state != expected) {
            throw new IllegalStateException(
                    "partition " + partition.name() + " is " + state + ", not " + expected);
        }
    }
}
