package io.mlog.core.metadata.image;

/**
 * A replica's report of its log while its partition has no leader.
 *
 * @param brokerId broker that has the copy
 * @param lastEpoch leader epoch of its last record, even if that was deleted; -1 when there was
 *     none
 * @param startOffset first offset that it has
 * @param endOffset the offset after its last; {@link #UNUSABLE} when it cannot be read or written
 * @param highWatermark the replica knew that everything below it was committed
 */
public record ReplicaLog(
        int brokerId, int lastEpoch, long startOffset, long endOffset, long highWatermark) {
    /** In place of an end offset: the copy exists but cannot be used. */
    public static final long UNUSABLE = -1;

    /** Whether a leader could serve this copy. */
    public boolean usable() {
        return endOffset != UNUSABLE;
    }

    public boolean canLead(LiveBrokers live) {
        return usable() && live.isActive(brokerId);
    }

    /** How many offsets the log spans. */
    public long records() {
        return usable() ? endOffset - startOffset : 0;
    }
}
