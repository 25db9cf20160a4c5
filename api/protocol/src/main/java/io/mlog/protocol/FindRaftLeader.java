package io.mlog.protocol;

import io.mlog.model.HostPort;

/** Finds the controller, which is the leader of the metadata quorum. */
public final class FindRaftLeader {
    private FindRaftLeader() {}

    /** The request; it has no fields. */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.READ)
    @Requires.Nothing("A client needs it to begin.")
    public record Request() implements RpcRequest<Response> {}

    /**
     * The controller. If there is none, the broker returns LEADER_NOT_AVAILABLE instead.
     *
     * @param raftLeaderAddr the address at which this client can reach the controller
     */
    public record Response(String raftLeaderNodeId, HostPort raftLeaderAddr)
            implements RpcResponse {}
}
