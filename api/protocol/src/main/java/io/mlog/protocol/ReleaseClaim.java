package io.mlog.protocol;

import io.mlog.model.Operation;

/**
 * Lets this cluster delete the objects that it keeps in the remote store for another cluster. Send
 * it to the controller.
 */
public final class ReleaseClaim {
    private ReleaseClaim() {}

    /**
     * The request.
     *
     * @param cluster the ID of a restored cluster, or of a cluster that this one has taken over
     */
    @Sent(to = Destination.CONTROLLER, impact = Impact.IDEMPOTENT_CHANGE)
    @Requires.Cluster(Operation.ALTER)
    public record Request(String cluster) implements RpcRequest<Response> {}

    /** The release is stored. */
    public record Response() implements RpcResponse {}
}
