package io.mlog.protocol;

/**
 * Accepts that a share group has lost records. A broker acts on the metadata and on the partitions
 * that it leads, so clients send the request to every broker.
 */
public final class AcceptLoss {
    private AcceptLoss() {}

    /**
     * The request.
     *
     * @param unreadable true to reject the records of the finding UNREADABLE_RECORDS if their next
     *     read fails too; false to end the finding DELETED_BEFORE_DELIVERY
     */
    public record Request(String group, @OmitDefault boolean unreadable)
            implements RpcRequest<Response> {
        @Override
        public Class<Response> responseType() {
            return Response.class;
        }
    }

    /**
     * The response.
     *
     * @param found whether this broker had such a finding
     */
    public record Response(boolean found) implements RpcResponse {}
}
