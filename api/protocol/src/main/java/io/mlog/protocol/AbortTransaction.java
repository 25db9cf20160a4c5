package io.mlog.protocol;

import io.mlog.model.Operation;

/**
 * Aborts the ongoing transaction of a transactional ID in all its partitions, as if it had timed
 * out.
 */
public final class AbortTransaction {
    private AbortTransaction() {}

    /** The request. */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.CHANGE)
    @Requires.TransactionalId(Operation.WRITE)
    public record Request(String transactionalId) implements RpcRequest<Response> {}

    /**
     * The coordinator has decided to abort the transaction.
     *
     * @param success always true
     */
    public record Response(boolean success) implements RpcResponse {}
}
