package io.mlog.core.replication;

import io.mlog.model.OffsetAndEpoch;

/**
 * The follower's rules for one leader epoch of a partition: which fetch responses it may use (R6)
 * and where it truncates its log (R5). The follower never truncates to its high watermark, because
 * committed records may lie above it.
 *
 * @param leaderId the broker ID of the leader
 * @param leaderEpoch the epoch of that leader
 */
public record FollowerRules(int leaderId, int leaderEpoch) {
    /**
     * Whether a fetch response may be used. The leader, the leader epoch, and the log's end offset
     * and last epoch must be unchanged since the request was sent.
     *
     * @param requestLastEpoch the leader epoch of the last record when the request was sent
     * @param lastEpoch the leader epoch of the last record now
     */
    public boolean acceptsResponse(
            int requestLeader,
            int requestEpoch,
            long requestOffset,
            int requestLastEpoch,
            long logEndOffset,
            int lastEpoch) {
        return requestLeader == leaderId
                && requestEpoch == leaderEpoch
                && requestOffset == logEndOffset
                && requestLastEpoch == lastEpoch;
    }

    /**
     * The offset to which a log that diverges from the leader's is truncated.
     *
     * @param leaderEnd the diverging epoch from the leader's response, with its end offset
     * @param ownEnd this log's largest epoch at or below that epoch, with its end offset; the epoch
     *     is {@link LogComparison#NO_EPOCH} if there is none
     * @param logStartOffset the start offset of this log
     */
    public static long truncationPoint(
            OffsetAndEpoch leaderEnd, OffsetAndEpoch ownEnd, long logStartOffset) {
        long own =
                ownEnd.leaderEpoch() == LogComparison.NO_EPOCH ? logStartOffset : ownEnd.offset();
        return Math.min(leaderEnd.offset(), own);
    }
}
