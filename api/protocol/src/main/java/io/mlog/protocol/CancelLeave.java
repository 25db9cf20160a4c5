package io.mlog.protocol;

import io.mlog.model.Operation;

/** Stops decommissioning a broker. Reassignments that have begun still finish. */
public final class CancelLeave {
    private CancelLeave() {}

    /**
     * The request.
     *
     * @param node the broker's node ID
     */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.IDEMPOTENT_CHANGE)
    @Requires.Cluster(Operation.ALTER)
    public record Request(String node) implements RpcRequest<Response> {}

    /**
     * The result.
     *
     * @param cancelled false if the broker was not being decommissioned
     */
    public record Response(boolean cancelled) implements RpcResponse {}
}
