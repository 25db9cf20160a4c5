package io.mlog.services.records;

import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;

/**
 * What a fetch requests from one partition.
 *
 * @param topicId the id of the topic that the client means, {@link TopicId#ZERO} for any topic with
 *     that name
 * @param offset first offset wanted
 * @param maxBytes most bytes of this partition, but at least one whole batch when it comes first
 * @param currentLeaderEpoch leader epoch that the client knows, {@link #NO_EPOCH} to skip the check
 * @param lastFetchedEpoch leader epoch of the client's record before {@code offset}, {@link
 *     #NO_EPOCH} to skip the check for a divergence
 */
public record PartitionFetch(
        TopicPartition partition,
        TopicId topicId,
        long offset,
        int maxBytes,
        int currentLeaderEpoch,
        int lastFetchedEpoch) {
    /** The epoch of a client that does not know it. */
    public static final int NO_EPOCH = -1;

    public PartitionFetch(
            TopicPartition partition,
            TopicId topicId,
            long offset,
            int maxBytes,
            int currentLeaderEpoch) {
        this(partition, topicId, offset, maxBytes, currentLeaderEpoch, NO_EPOCH);
    }

    /** A consumer's request, for any topic with that name. */
    public static PartitionFetch ofConsumer(
            TopicPartition partition, long offset, int maxBytes, int currentLeaderEpoch) {
        return new PartitionFetch(partition, TopicId.ZERO, offset, maxBytes, currentLeaderEpoch);
    }

    /** The same from another offset. */
    public PartitionFetch from(long other) {
        return new PartitionFetch(partition, topicId, other, maxBytes, currentLeaderEpoch);
    }
}
