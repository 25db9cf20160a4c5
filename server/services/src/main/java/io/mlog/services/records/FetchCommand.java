package io.mlog.services.records;

import io.mlog.model.Principals;
import io.mlog.services.records.FetchMarks.Visit;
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
}
