package io.mlog.core.metadata.image;

import io.mlog.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A topic that a link copies or has copied. It has the same name and ID in both clusters.
 *
 * @param link the name of the link
 * @param failedOver whether a failover ended the copying, instead of a cutover
 * @param promotionEpoch the first leader epoch of every partition after FOLLOWING; -1 until then
 * @param cutoverOffsets by partition, the first offset that local clients could write; empty before
 *     PROMOTED. Partitions that were added later have no entry.
 * @param rolledBack whether the rollback of a FENCED topic has finished
 * @param returnedOffsets by partition, the end of what aborted rollbacks have written to Kafka;
 *     from {@link MetadataLevel#RETURNED_OFFSETS}
 * @param stopped the partitions that are not copied until an operator decides
 * @param truncations the partitions whose replicas must truncate before the copying continues
 * @param sourceFence recorded before the source is fenced, and cleared after the fence is lifted
 */
public record LinkedTopic(
        TopicId id,
        String link,
        LinkState state,
        boolean failedOver,
        int promotionEpoch,
        List<Long> cutoverOffsets,
        boolean rolledBack,
        List<Long> returnedOffsets,
        Map<Integer, Stop> stopped,
        Map<Integer, Truncation> truncations,
        Optional<Fence> sourceFence) {

    /**
     * How far the local leader epoch starts above the source's. Java clients ignore metadata with a
     * lower epoch than one that they have seen in a batch or a committed offset.
     */
    public static final int EPOCH_MARGIN = 1_000_000;

    public LinkedTopic {
        cutoverOffsets = List.copyOf(cutoverOffsets);
        returnedOffsets = List.copyOf(returnedOffsets);
        stopped = Map.copyOf(stopped);
        truncations = Map.copyOf(truncations);
    }

    public static LinkedTopic following(TopicId id, String link) {
        return new LinkedTopic(
                id,
                link,
                LinkState.FOLLOWING,
                false,
                -1,
                List.of(),
                false,
                List.of(),
                Map.of(),
                Map.of(),
                Optional.empty());
    }

    /** Whether the source's leader epoch has used up half of the margin. */
    public static boolean needsHigherEpoch(int localEpoch, int sourceEpoch) {
        return (long) localEpoch - sourceEpoch < EPOCH_MARGIN / 2;
    }

    /** Whether the partition's leader should fetch from the source, unless the link is paused. */
    public boolean copies(int partition) {
        return state == LinkState.FOLLOWING
                && !stopped.containsKey(partition)
                && !truncations.containsKey(partition);
    }

    /** The first offset that local clients could write; 0 in a partition that was added later. */
    public long cutoverOffset(int partition) {
        return partition < cutoverOffsets.size() ? cutoverOffsets.get(partition) : 0;
    }

    /** The first offset on the source that is neither copied nor known to be returned. */
    public long returnedOffset(int partition) {
        long returned = partition < returnedOffsets.size() ? returnedOffsets.get(partition) : 0;
        return Math.max(cutoverOffset(partition), returned);
    }

    public LinkedTopic promoting(boolean byFailover, int epoch) {
        return new LinkedTopic(
                id,
                link,
                LinkState.PROMOTING,
                byFailover,
                epoch,
                cutoverOffsets,
                rolledBack,
                returnedOffsets,
                Map.of(),
                truncations,
                sourceFence);
    }

    public LinkedTopic promotedAt(List<Long> offsets) {
        return new LinkedTopic(
                id,
                link,
                LinkState.PROMOTED,
                failedOver,
                promotionEpoch,
                offsets,
                rolledBack,
                returnedOffsets,
                stopped,
                truncations,
                sourceFence);
    }

    public LinkedTopic fenced(boolean finished) {
        return new LinkedTopic(
                id,
                link,
                LinkState.FENCED,
                failedOver,
                promotionEpoch,
                cutoverOffsets,
                finished,
                returnedOffsets,
                stopped,
                truncations,
                sourceFence);
    }

    public LinkedTopic withReturnedOffsets(List<Long> offsets) {
        return new LinkedTopic(
                id,
                link,
                state,
                failedOver,
                promotionEpoch,
                cutoverOffsets,
                rolledBack,
                offsets,
                stopped,
                truncations,
                sourceFence);
    }

    public LinkedTopic withStopped(Map<Integer, Stop> other) {
        return new LinkedTopic(
                id,
                link,
                state,
                failedOver,
                promotionEpoch,
                cutoverOffsets,
                rolledBack,
                returnedOffsets,
                other,
                truncations,
                sourceFence);
    }

    public LinkedTopic withTruncations(Map<Integer, Truncation> other) {
        return new LinkedTopic(
                id,
                link,
                state,
                failedOver,
                promotionEpoch,
                cutoverOffsets,
                rolledBack,
                returnedOffsets,
                stopped,
                other,
                sourceFence);
    }

    public LinkedTopic withSourceFence(Optional<Fence> other) {
        return new LinkedTopic(
                id,
                link,
                state,
                failedOver,
                promotionEpoch,
                cutoverOffsets,
                rolledBack,
                returnedOffsets,
                stopped,
                truncations,
                other);
    }

    /**
     * Why a partition is not copied.
     *
     * @param offset after a divergence, the first local offset that the source lacks; otherwise the
     *     local log end offset
     * @param message one sentence for the operator
     */
    public record Stop(StopCause cause, long offset, String message) {}

    /** The names are stored in the metadata. */
    public enum StopCause {
        /** The source has lost records that were copied. */
        DIVERGED,
        /** The source's topic of this name has another ID. */
        TOPIC_RECREATED,
        /** Another cluster responds at the source's address. */
        OTHER_CLUSTER,
        /** The source has deleted records that were not copied. */
        OVERTAKEN,
        /** Compaction on the source may have removed tombstones or markers that were not copied. */
        TOMBSTONES_MISSED,
        /** The source returns records that cannot be stored. */
        INVALID_RECORDS
    }

    /**
     * A truncation of all replicas of a partition.
     *
     * @param offset the first offset to remove
     * @param saveFrom the first offset to save in a file beforehand; {@link Long#MAX_VALUE} for
     *     none
     */
    public record Truncation(long offset, long saveFrom) {}

    /**
     * How a cutover blocks writes to the topic on the source.
     *
     * @param previous the topic's own size limit, which lifting the fence restores. With the method
     *     ACL, it is present if the source already had that ACL.
     */
    public record Fence(FenceMethod method, Optional<String> previous) {
        /** An ACL that the source already had belongs to its operator. */
        public boolean addsAcl() {
            return method == FenceMethod.ACL_AND_SIZE
                    || (method == FenceMethod.ACL && previous.isEmpty());
        }
    }

    /** The names are stored in the metadata. */
    public enum FenceMethod {
        /** An ACL denies WRITE to all users. */
        ACL,
        /** {@code max.message.bytes} is the size of a transaction marker. */
        MESSAGE_SIZE,
        /** The source is mlog, and has the topic in {@link LinksImage#fences}. */
        MLOG,
        /** Both fences for Kafka; from {@link MetadataLevel#DOUBLE_FENCES}. */
        ACL_AND_SIZE;

        public boolean limitsSize() {
            return this == MESSAGE_SIZE || this == ACL_AND_SIZE;
        }
    }
}
