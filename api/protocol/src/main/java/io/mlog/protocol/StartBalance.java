package io.mlog.protocol;

import io.mlog.model.Operation;

/** Carries out the balancer's plan now. Send it to the controller. */
public final class StartBalance {
    private StartBalance() {}

    /** The request; it has no fields. */
    @Sent(to = Destination.CONTROLLER, impact = Impact.IDEMPOTENT_CHANGE, by = Sender.CONSOLE)
    @Requires.Cluster(Operation.ALTER)
    public record Request() implements RpcRequest<Response> {}

    /**
     * The moves continue after the response.
     *
     * @param moves the number of running and planned moves
     * @param bytes the bytes that they have to copy
     */
    public record Response(int moves, long bytes) implements RpcResponse {}
}
