package io.mlog.protocol;

/**
 * Makes the controller's remote store the cluster's store, and discards the backups that another
 * copy of the cluster has written there.
 */
public final class AdoptStore {
    private AdoptStore() {}

    /** The request; it has no fields. */
    public record Request() implements RpcRequest<Response> {
        @Override
        public Class<Response> responseType() {
            return Response.class;
        }
    }

    /** The store is adopted. */
    public record Response() implements RpcResponse {}
}
