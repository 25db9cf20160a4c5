package io.mlog.partitions;

/**
 * A leader's log at one moment, for a cluster link.
 *
 * @param leaderEpoch of this cluster; the source's batches must have lower ones
 * @param lastEpoch leader epoch of the last batch, -1 when there is none
 * @param enoughReplicas whether the ISR has {@code min.insync.replicas} members
 * @param copying whether the topic follows its source, and no truncation is pending
 * @param promotionOffset during a failover, the offset after the abort markers and the gap once
 *     they are committed; otherwise {@link #NOT_PROMOTED}
 * @param copiedEndOffset the log end offset without the markers and the gap of a failover in
 *     progress; the logs of the two clusters diverge there
 */
public record LinkPosition(
        int leaderEpoch,
        long logStartOffset,
        long logEndOffset,
        int lastEpoch,
        long highWatermark,
        long lastStableOffset,
        boolean enoughReplicas,
        boolean copying,
        long promotionOffset,
        long copiedEndOffset) {

    public static final long NOT_PROMOTED = -1;
}
