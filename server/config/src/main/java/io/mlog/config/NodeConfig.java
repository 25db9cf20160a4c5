package io.mlog.config;

import io.mlog.model.HostPort;
import io.mlog.model.Plural;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The identity and the addresses of this node.
 *
 * @param nodeId its stable name
 * @param gossipAddress address on which gossip listens; its host is also used for the client port
 * @param raftAddress where the Raft transport listens
 * @param advertisedHost host under which others reach this node
 * @param peers gossip addresses of members to join
 * @param rack location of the node, for placement and for reads from a near replica
 * @param clusterKeys secrets for gossip and Raft: the first one seals, all open; none leaves both
 *     in clear
 * @param sealingOptional whether nodes without a key are served in clear
 * @param bootstrap whether the operator asked to found a cluster
 * @param bootstrapExpect number of nodes that bootstrap a cluster together; 0 when not set
 */
public record NodeConfig(
        String nodeId,
        HostPort gossipAddress,
        HostPort raftAddress,
        Optional<String> advertisedHost,
        List<HostPort> peers,
        Optional<String> rack,
        List<Secret> clusterKeys,
        boolean sealingOptional,
        boolean bootstrap,
        int bootstrapExpect) {
    /** Whether other nodes must have the cluster key. */
    public enum Sealing {
        OPTIONAL,
        REQUIRED
    }

    public NodeConfig {
        nodeId = Settings.NODE_ID.check(nodeId);
        peers = List.copyOf(peers);
        clusterKeys = List.copyOf(clusterKeys);
        long named = peers.stream().distinct().count();
        if (named < bootstrapExpect - 1) {
            throw new ConfigRefusedException(
                    "bootstrap-expect is %d, but peer has only %s: list all %d nodes in peer (this node's own address is optional)"
                            .formatted(
                                    bootstrapExpect,
                                    Plural.of(named, "distinct address", "distinct addresses"),
                                    bootstrapExpect));
        }
    }

    /** The same for a node that must join the cluster of {@code peer}, and never bootstraps. */
    public NodeConfig joining(HostPort peer) {
        return new NodeConfig(
                nodeId,
                gossipAddress,
                raftAddress,
                advertisedHost,
                Stream.concat(peers.stream(), Stream.of(peer)).distinct().toList(),
                rack,
                clusterKeys,
                sealingOptional,
                false,
                0);
    }

    static NodeConfig from(SettingValues values) {
        return new NodeConfig(
                values.of(Settings.NODE_ID),
                values.of(Settings.BIND_ADDR),
                values.of(Settings.RAFT_ADDR),
                values.find(Settings.ADVERTISE_ADDR),
                values.find(Settings.PEER).orElse(List.of()),
                values.find(Settings.RACK),
                values.find(Settings.CLUSTER_KEY).orElse(List.of()),
                values.of(SecuritySettings.SEALING) == Sealing.OPTIONAL,
                values.of(Settings.BOOTSTRAP),
                values.intOf(Settings.BOOTSTRAP_EXPECT));
    }
}
