package io.mlog.services.replication;

import io.mlog.model.ErrorCode;
import io.mlog.model.OffsetAndEpoch;
import io.mlog.model.TopicIdPartition;
import io.mlog.records.RecordsSlice;
import io.mlog.services.records.PartitionFetched;
import java.util.List;
import java.util.Optional;

/**
 * A leader's answer to a {@link ReplicaFetchCommand}.
 *
 * @param error NONE, or why the whole request is refused; its session has then ended
 * @param sessionId number of the session
 * @param found the partitions with news
 */
public record ReplicaFetched(ErrorCode error, int sessionId, List<Found> found) {
    /**
     * Ends an ask although nothing has failed: the entry before it has a higher log start offset,
     * which the follower is to confirm with its next ask.
     */
    public static final ErrorCode REPORT_LOG_START = ErrorCode.OFFSET_NOT_AVAILABLE;

    /**
     * The result for one partition. An error, a divergence or records end the partition's ask;
     * otherwise the result only carries the high watermark, and the ask keeps waiting.
     *
     * @param error NONE, or why nothing was read
     * @param highWatermark the leader's, -1 when the result has none
     * @param logStartOffset the leader's, -1 when the result has none
     * @param divergence where the two logs diverge, if they do
     * @param records batches from the requested offset on; the receiver owns them
     */
    public record Found(
            TopicIdPartition partition,
            ErrorCode error,
            long highWatermark,
            long logStartOffset,
            Optional<OffsetAndEpoch> divergence,
            RecordsSlice records) {
        /** The result of a read of the partition. */
        public static Found of(TopicIdPartition partition, PartitionFetched result) {
            return new Found(
                    partition,
                    result.error(),
                    result.highWatermark(),
                    result.logStartOffset(),
                    result.divergence(),
                    result.records());
        }

        /** The result when nothing could be read, with the reason. */
        public static Found refused(TopicIdPartition partition, ErrorCode error) {
            return new Found(partition, error, -1, -1, Optional.empty(), RecordsSlice.EMPTY);
        }

        /** Whether the partition's ask is answered. */
        public boolean endsAsk() {
            return error != ErrorCode.NONE || divergence.isPresent() || records.sizeBytes() > 0;
        }
    }

    /** The answer to a request that is refused as a whole. */
    public static ReplicaFetched refused(ErrorCode error) {
        return new ReplicaFetched(error, ReplicaFetchCommand.NO_SESSION, List.of());
    }
}
