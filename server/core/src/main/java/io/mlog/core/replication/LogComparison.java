package io.mlog.core.replication;

import io.mlog.model.OffsetAndEpoch;

/**
 * Comparison of a follower's log with its leader's, below the offset that the follower requests
 * (R5).
 */
public sealed interface LogComparison {
    /**
     * The logs are the same: the fetch offset counts, and the follower may copy the records after
     * it.
     */
    record Agrees() implements LogComparison {
        static final Agrees INSTANCE = new Agrees();
    }

    /**
     * The logs differ.
     *
     * @param end the leader's largest epoch at or below that of the follower's last record, and the
     *     offset where it ended
     */
    record Diverged(OffsetAndEpoch end) implements LogComparison {}

    /** The leader has no records to compare or send: the follower begins with an empty log. */
    record OutOfRange() implements LogComparison {
        static final OutOfRange INSTANCE = new OutOfRange();
    }

    /** In place of an epoch that does not exist. */
    int NO_EPOCH = -1;

    /**
     * Makes the comparison, on the leader.
     *
     * @param fetchOffset first offset that the follower does not have
     * @param lastFetchedEpoch leader epoch of its last record, {@link #NO_EPOCH} when its log is
     *     empty
     * @param leaderEnd the leader's largest epoch at or below {@code lastFetchedEpoch} and its end;
     *     epoch {@link #NO_EPOCH} when there is none
     * @param logStartOffset the leader's
     * @param logEndOffset the leader's
     */
    static LogComparison of(
            long fetchOffset,
            int lastFetchedEpoch,
            OffsetAndEpoch leaderEnd,
            long logStartOffset,
            long logEndOffset) {
        if (fetchOffset < logStartOffset) {
            return OutOfRange.INSTANCE;
        }
        if (lastFetchedEpoch == NO_EPOCH) {
            return fetchOffset <= logEndOffset ? Agrees.INSTANCE : OutOfRange.INSTANCE;
        }
        if (leaderEnd.leaderEpoch() == NO_EPOCH) {
            return OutOfRange.INSTANCE;
        }
        return leaderEnd.leaderEpoch() == lastFetchedEpoch && leaderEnd.offset() >= fetchOffset
                ? Agrees.INSTANCE
                : new Diverged(leaderEnd);
    }
}
