package io.mlog.protocol;

/**
 * Aborts the ongoing transaction of a transactional ID in all its partitions, as if it had timed
 * out.
 */
public final class AbortTransaction {
    private AbortTransaction() {}

    /** The request. */
    public record Request(String transactionalId) implements RpcRequest<Response> {
        @Override
        public Class<Response> responseType() {
            return Response.class;
        }
    }

    /**
     * The coordinator has decided to abort the transaction.
     *
     * @param success always true
     */
    public record Response(boolean success) implements RpcResponse {}
}
