package io.mlog.protocol;

/** Describes a transactional ID. The request is served by its coordinator. */
public final class DescribeTransaction {
    private DescribeTransaction() {}

    /** The request. */
    public record Request(String transactionalId) implements RpcRequest<Response> {
        @Override
        public Class<Response> responseType() {
            return Response.class;
        }
    }

    /**
     * The result.
     *
     * @param transaction the transaction; once its outcome is decided, it lists only the partitions
     *     whose marker has not been written
     */
    public record Response(TransactionStatus transaction) implements RpcResponse {}
}
