package io.mlog.services.records;

import io.mlog.model.ErrorCode;
import io.mlog.model.OffsetAndEpoch;
import io.mlog.model.TopicIdPartition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * A {@link io.mlog.services.replication.ReplicaFetched} as the follower receives it.
 *
 * @param error NONE, or why the whole request was refused; its session has then ended
 * @param sessionId number of the session
 * @param entries the partitions with news
 */
public record LeaderAnswer(ErrorCode error, int sessionId, List<Entry> entries) {
    /**
     * The leader's answer about one partition.
     *
     * @param error NONE, or why there are no records
     * @param highWatermark the leader's, -1 when the answer has none
     * @param logStartOffset the leader's, -1 when the answer has none
     * @param divergence where the two logs diverge, if they do
     * @param records the received batches, from position to limit; a view of the answer's bytes,
     *     valid as long as those are
     */
    public record Entry(
            TopicIdPartition partition,
            ErrorCode error,
            long highWatermark,
            long logStartOffset,
            Optional<OffsetAndEpoch> divergence,
            ByteBuffer records) {
        /** Whether the partition's ask is answered; otherwise it keeps waiting at the leader. */
        public boolean endsAsk() {
            return error != ErrorCode.NONE || divergence.isPresent() || records.hasRemaining();
        }
    }
}
