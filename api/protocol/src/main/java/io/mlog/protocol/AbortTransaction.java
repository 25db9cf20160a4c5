package io.mlog.protocol;

import io.mlog.model.Operation;
import java.util.OptionalLong;

/**
 * Aborts the ongoing transaction of a transactional ID in all its partitions, as if it had timed
 * out.
 */
public final class AbortTransaction {
    private AbortTransaction() {}

    /**
     * The request.
     *
     * @param startMs the start of the intended transaction, as DescribeTransaction returns it. If
     *     that transaction has ended, the request fails with INVALID_TXN_STATE.
     */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.CHANGE)
    @Requires.TransactionalId(Operation.WRITE)
    public record Request(String transactionalId, OptionalLong startMs)
            implements RpcRequest<Response> {}

    /**
     * The coordinator has decided to abort the transaction.
     *
     * @param success always true
     */
    public record Response(boolean success) implements RpcResponse {}
}
