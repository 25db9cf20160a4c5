package io.mlog.protocol;

import io.mlog.model.HostPort;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Describes the brokers of the cluster. A broker's {@code state} is up, fenced, stopping or failed.
 */
public final class DescribeCluster {
    private DescribeCluster() {}

    /** The request; it has no fields. */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.READ)
    @Requires.Nothing("The handler omits what the caller may not see.")
    public record Request() implements RpcRequest<Response> {}

    /**
     * The cluster.
     *
     * @param clusterId the permanent cluster ID
     * @param clusterName the setting {@code cluster-name}
     */
    public record Response(
            String clusterId, List<Node> nodes, Raft raft, Optional<String> clusterName)
            implements RpcResponse {
        public Response {
            nodes = List.copyOf(nodes);
        }

        /** Returns the cluster's name, or its ID if it has no name. */
        public String displayName() {
            return clusterName.orElse(clusterId);
        }
    }

    /**
     * A broker.
     *
     * @param id the node ID
     * @param brokerId the numeric ID that Kafka clients see
     * @param addr the address at which this client can reach the broker
     * @param state up, fenced, stopping or failed
     * @param version the mlog version that the broker registered
     * @param roles such as broker and voter
     * @param replicas the number of replicas on the broker
     * @param leads the number of partitions that the broker leads
     * @param outOfSync the number of its replicas that are not in the ISR
     * @param lag its highest replication lag, in records, among the partitions led by the
     *     responding broker; empty if it follows none of them
     * @param problems the problems that the broker reports; empty if it was not queried or did not
     *     respond
     * @param leaving whether the broker is being decommissioned
     */
    public record Node(
            String id,
            int brokerId,
            HostPort addr,
            String state,
            String version,
            List<String> roles,
            @Default int replicas,
            @Default int leads,
            @Default int outOfSync,
            OptionalLong lag,
            @RejectNull Optional<List<String>> problems,
            @OmitDefault boolean leaving) {
        public Node {
            roles = List.copyOf(roles);
            problems = problems.map(List::copyOf);
        }
    }

    /**
     * The metadata quorum.
     *
     * @param leader the controller's node ID; empty if there is no controller
     * @param term the current Raft term
     * @param voters the node IDs of the voters
     */
    public record Raft(@NullIfEmpty Optional<String> leader, long term, List<String> voters) {
        public Raft {
            voters = List.copyOf(voters);
        }
    }
}
