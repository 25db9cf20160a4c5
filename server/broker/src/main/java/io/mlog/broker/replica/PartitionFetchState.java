package io.mlog.broker.replica;

import io.mlog.model.TopicIdPartition;
import io.mlog.partitions.FetchPosition;
import io.mlog.partitions.FetchTarget;
import org.jspecify.annotations.Nullable;

/**
 * One partition at one fetcher, as long as it has something to fetch. Owner: the fetcher's thread.
 *
 * <pre>
 * state    event                                   next
 * WANTING  asked in a request                      ASKED
 * WANTING  its last ask brought nothing; throttled PAUSED
 * WANTING  nothing to ask of this leader           forgotten
 * ASKED    the ask is answered, or the session ends WANTING
 * PAUSED   the pause is over, or it has moved on   WANTING
 * </pre>
 */
final class PartitionFetchState {
    /** The states of a partition. */
    enum State {
        /** It waits for a place in the next request. */
        WANTING,
        /** It waits for the leader's answer to its ask. */
        ASKED,
        /** It waits for the end of a pause before it repeats its ask. */
        PAUSED
    }

    private final TopicIdPartition id;
    private FetchTarget partition;
    private State state = State.WANTING;

    /** The ask that waits at the leader, or the last one that did. */
    private @Nullable FetchPosition asked;

    /**
     * Whether {@link #asked} was answered, so that the same ask may be repeated only after a pause.
     */
    private boolean answered;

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

    /** Position of the ask that waits at the leader. */
    FetchPosition asked() {
        FetchPosition position = asked;
        if (state != State.ASKED || position == null) {
            throw new IllegalStateException(
                    "no fetch of " + partition.name() + " is pending: " + state);
        }
        return position;
    }

    /** Sets the replica of this partition: it may have been opened again. */
    void is(FetchTarget replica) {
        partition = replica;
    }

    /** Whether {@code position} would repeat an ask that had no result. */
    boolean repeats(FetchPosition position) {
        return answered && position.equals(asked);
    }

    void ask(FetchPosition position) {
        require(State.WANTING);
        if (!position.equals(asked)) {
            failures = 0;
        }
        asked = position;
        answered = false;
        state = State.ASKED;
    }

    /** The ask was answered: the partition wants the next one. */
    void answered() {
        require(State.ASKED);
        answered = true;
        state = State.WANTING;
    }

    /** The ask will never be answered: its session has ended. */
    void unanswered() {
        require(State.ASKED);
        state = State.WANTING;
    }

    /** Counts one more ask without result; returns how many there were in a row. */
    int failed() {
        require(State.WANTING);
        return ++failures;
    }

    /** Begins a pause; returns its number. */
    int pause() {
        require(State.WANTING);
        state = State.PAUSED;
        return ++pauses;
    }

    boolean isInPause(int pause) {
        return state == State.PAUSED && pauses == pause;
    }

    /** Ends the pause: the same ask may be repeated. */
    void resume() {
        require(State.PAUSED);
        answered = false;
        state = State.WANTING;
    }

    private void require(State expected) {
        if (state != expected) {
            throw new IllegalStateException(
                    "partition " + partition.name() + " is " + state + ", not " + expected);
        }
    }
}
