package io.mlog.protocol;

import io.mlog.model.HostPort;
import io.mlog.model.Operation;
import java.util.List;
import java.util.OptionalLong;

/** Describes the metadata quorum and the replication progress of each member. */
public final class DescribeQuorum {
    private DescribeQuorum() {}

    /**
     * The request.
     *
     * @param leaderOnly if true, a broker that is not the controller returns NOT_CONTROLLER;
     *     otherwise it forwards the request to the controller
     */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.READ)
    @Requires.Cluster(Operation.DESCRIBE)
    public record Request(@OmitDefault boolean leaderOnly) implements RpcRequest<Response> {}

    /**
     * The quorum as seen by the controller.
     *
     * @param leader the controller's node ID
     * @param term the current Raft term
     * @param committed the index of the last metadata log entry that is stored on a majority
     */
    public record Response(String leader, long term, long committed, List<Member> members)
            implements RpcResponse {
        public Response {
            members = List.copyOf(members);
        }
    }

    /**
     * A quorum member.
     *
     * @param node the node ID
     * @param directory the random ID of the member's data directory
     * @param addr the member's Raft address
     * @param voter whether the member counts towards the majority
     * @param index the index of the last log entry on the member's disk; empty if it has not
     *     responded yet
     * @param silentMs the time since the member's last response; empty if it has not responded yet
     */
    public record Member(
            String node,
            String directory,
            HostPort addr,
            @Default boolean voter,
            OptionalLong index,
            OptionalLong silentMs) {}
}
