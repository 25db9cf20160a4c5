package io.mlog.protocol;

import io.mlog.model.TopicPartition;
import java.util.List;
import java.util.OptionalLong;

/**
 * A transactional id with its latest transaction, as its coordinator knows it.
 *
 * @param state Empty, Ongoing, PrepareCommit, PrepareAbort, CompleteCommit or CompleteAbort
 * @param startMs when the transaction began, ms since the epoch; empty before the first one
 * @param timeoutMs the time after its start at which an ongoing transaction is aborted
 * @param partitions the partitions in the open transaction
 */
public record TransactionStatus(
        String transactionalId,
        String coordinatorNodeId,
        String state,
        long producerId,
        int producerEpoch,
        @NullIfEmpty OptionalLong startMs,
        int timeoutMs,
        List<TopicPartition> partitions) {
    public TransactionStatus {
        partitions = List.copyOf(partitions);
    }

    /** When it will be aborted, ms since the epoch; empty unless it is ongoing. */
    public OptionalLong timesOutAtMs() {
        return state.equals("Ongoing") && startMs.isPresent()
                ? OptionalLong.of(startMs.getAsLong() + timeoutMs)
                : OptionalLong.empty();
    }
}
