package io.mlog.services;

import io.mlog.model.Principals;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.services.FetchMarks.Visit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A consumer's fetch.
 *
 * @param allowFollower whether a broker that does not lead the partition may serve it, from its own
 *     copy below its high watermark
 * @param maxWaitMs how long to wait for {@code minBytes}; 0 answers at once
 * @param minBytes answer as soon as this many bytes can be read over all partitions; 0 or 1:
 *     anything
 * @param maxBytes stop adding partitions once this many bytes are found (the first batch found is
 *     always returned, however large)
 * @param partitions in the order in which they are to be served
 * @param gaps what a partition returns if its next batches have no records
 * @param principal the user for whom the memory of the wait counts
 * @param visit this fetch within its session, whose other partitions are read once they change;
 *     null without a session
 */
public record FetchCommand(
        Isolation isolation,
        boolean allowFollower,
        int maxWaitMs,
        int minBytes,
        int maxBytes,
        List<PartitionFetch> partitions,
        Gaps gaps,
        String principal,
        @Nullable Visit visit) {
    /** In place of an epoch: the client does not know it. */
    public static final int NO_EPOCH = -1;

    /**
     * A value of {@code maxWaitMs} that does not wait for a download from the remote store. The
     * result may then be empty below the end of the log.
     */
    public static final int NO_WAIT = -1;

    /** How the reader copes with a result that has only gap batches. */
    public enum Gaps {
        /** The result always begins with the batch that has the wanted offset. */
        AS_STORED,
        /**
         * The records after the gaps are returned instead. Gaps at the end of the log are returned
         * when the wait ends, so that the reader can reach the end offset.
         */
        ALONE_AT_END,
        /** As {@link #ALONE_AT_END}, but gaps at the end of the log are not returned. */
        NEVER_ALONE
    }

    /** A fetch without a session. */
    public FetchCommand(
            Isolation isolation,
            boolean allowFollower,
            int maxWaitMs,
            int minBytes,
            int maxBytes,
            List<PartitionFetch> partitions,
            Gaps gaps,
            String principal) {
        this(
                isolation,
                allowFollower,
                maxWaitMs,
                minBytes,
                maxBytes,
                partitions,
                gaps,
                principal,
                null);
    }

    /** A fetch that returns gap batches as they are stored. */
    public FetchCommand(
            Isolation isolation,
            boolean allowFollower,
            int maxWaitMs,
            int minBytes,
            int maxBytes,
            List<PartitionFetch> partitions) {
        this(
                isolation,
                allowFollower,
                maxWaitMs,
                minBytes,
                maxBytes,
                partitions,
                Gaps.AS_STORED,
                Principals.ANONYMOUS);
    }

    /** A consumer's fetch from the leaders, up to the high watermark. */
    public static FetchCommand ofConsumer(
            int maxWaitMs, int minBytes, int maxBytes, List<PartitionFetch> partitions) {
        return new FetchCommand(
                Isolation.READ_UNCOMMITTED, false, maxWaitMs, minBytes, maxBytes, partitions);
    }

    /**
     * One partition's part.
     *
     * @param topicId the id of the topic that the client means, {@link TopicId#ZERO} for any topic
     *     with that name
     * @param offset first offset wanted
     * @param maxBytes most bytes of this partition, but at least one whole batch when it comes
     *     first
     * @param currentLeaderEpoch leader epoch that the client knows, {@link #NO_EPOCH} to skip the
     *     check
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
        public PartitionFetch(
                TopicPartition partition,
                TopicId topicId,
                long offset,
                int maxBytes,
                int currentLeaderEpoch) {
            this(partition, topicId, offset, maxBytes, currentLeaderEpoch, NO_EPOCH);
        }

        /** A consumer's part, for any topic with that name. */
        public static PartitionFetch ofConsumer(
                TopicPartition partition, long offset, int maxBytes, int currentLeaderEpoch) {
            return new PartitionFetch(
                    partition, TopicId.ZERO, offset, maxBytes, currentLeaderEpoch);
        }

        /** The same from another offset. */
        public PartitionFetch from(long other) {
            return new PartitionFetch(partition, topicId, other, maxBytes, currentLeaderEpoch);
        }
    }
}
