package io.mlog.protocol;

/** Stops decommissioning a broker. Reassignments that have begun still finish. */
public final class CancelLeave {
    private CancelLeave() {}

    /**
     * The request.
     *
     * @param node the broker's node ID
     */
    public record Request(String node) implements RpcRequest<Response> {
        @Override
        public Class<Response> responseType() {
            return Response.class;
        }
    }

    /**
     * The result.
     *
     * @param cancelled false if the broker was not being decommissioned
     */
    public record Response(boolean cancelled) implements RpcResponse {}
}
