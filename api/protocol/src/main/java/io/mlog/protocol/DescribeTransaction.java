package io.mlog.protocol;

import io.mlog.model.Operation;

/** Describes a transactional ID. The request is served by its coordinator. */
public final class DescribeTransaction {
    private DescribeTransaction() {}

    /** The request. */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.READ)
    @Requires.TransactionalId(Operation.DESCRIBE)
    public record Request(String transactionalId) implements RpcRequest<Response> {}

    /**
     * The result.
     *
     * @param transaction the transaction; once its outcome is decided, it lists only the partitions
     *     whose marker has not been written
     */
    public record Response(TransactionStatus transaction) implements RpcResponse {}
}
