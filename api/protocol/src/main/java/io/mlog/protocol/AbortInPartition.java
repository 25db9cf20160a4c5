package io.mlog.protocol;

import io.mlog.model.Operation;

/**
 * Aborts a hanging transaction in one partition, bypassing the coordinator. Check {@link
 * ListTransactions} first: a coordinator that knows the transaction can still commit it in the
 * other partitions.
 */
public final class AbortInPartition {
    private AbortInPartition() {}

    /**
     * The request.
     *
     * @param firstOffset where the open transaction begins
     */
    @Sent(to = Destination.LEADER, impact = Impact.IDEMPOTENT_CHANGE)
    @Requires.Cluster(Operation.ALTER)
    public record Request(String topic, @Default int partition, long firstOffset)
            implements RpcRequest<Response> {}

    /**
     * The abort marker has been committed.
     *
     * @param producerId the producer that owned the transaction
     */
    public record Response(long producerId) implements RpcResponse {}
}
