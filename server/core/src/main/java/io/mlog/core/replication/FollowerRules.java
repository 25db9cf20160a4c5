package io.mlog.core.replication;

import io.mlog.model.OffsetAndEpoch;

/**
 * The follower's side of a partition for one leader epoch: which answers it may use (R6) and where
 * to truncate its log (R5). Never at the high watermark: committed records may lie above it.
 *
 * @param leaderId broker id of the leader
 * @param leaderEpoch number of its leadership
 */
public record FollowerRules(int leaderId, int leaderEpoch) {
    /**
     * Whether an answer may be used: only while leader, epoch and the log's end are still those of
     * the request.
     *
     * @param askedLastEpoch leader epoch of the last record when the request was sent
     * @param lastEpoch leader epoch of the last record now
     */
    public boolean takes(
            int askedLeader,
            int askedEpoch,
            long askedOffset,
            int askedLastEpoch,
            long logEndOffset,
            int lastEpoch) {
        return askedLeader == leaderId
                && askedEpoch == leaderEpoch
                && askedOffset == logEndOffset
                && askedLastEpoch == lastEpoch;
    }

    /**
     * The offset at which a log that differs from the leader's is truncated.
     *
     * @param leaderEnd the leader's answer: an epoch of its log and the offset where that ended
     * @param ownEnd this log's largest epoch at or below that epoch, and where it ended; epoch
     *     {@link LogComparison#NO_EPOCH} when there is none
     * @param logStartOffset this log's
     */
    public static long truncationPoint(
            OffsetAndEpoch leaderEnd, OffsetAndEpoch ownEnd, long logStartOffset) {
        long own =
                ownEnd.leaderEpoch() == LogComparison.NO_EPOCH ? logStartOffset : ownEnd.offset();
        return Math.min(leaderEnd.offset(), own);
    }
}
