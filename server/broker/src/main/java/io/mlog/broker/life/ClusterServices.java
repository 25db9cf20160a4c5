package io.mlog.broker.life;

import io.mlog.broker.net.GossipPort;
import io.mlog.cluster.raft.files.BootstrapMark;
import io.mlog.cluster.raft.rpc.OtherQuorum;
import io.mlog.core.membership.Member;
import io.mlog.core.membership.Membership;
import io.mlog.core.membership.MembershipEvent;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.quorum.MetadataQuorum;
import io.mlog.model.HostPort;
import io.mlog.model.PeerId;
import io.mlog.storage.DirectoryIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The services that connect the nodes of a cluster: gossip and Raft libraries in production,
 * substitutes in tests. Each service is opened once.
 */
public interface ClusterServices extends AutoCloseable {
    /** Address on which gossip listens, with the port that was bound. */
    HostPort gossipAddress();

    /** What the broker's listener passes gossip connections to; empty without a network. */
    default Optional<GossipPort> gossipPort() {
        return Optional.empty();
    }

    /** Address on which Raft listens, with the port that was bound. */
    HostPort raftAddress();

    /**
     * Reports the requests of other clusters for this node's ID; there are none without a network.
     */
    default void reportOtherQuorums(Consumer<OtherQuorum> listener) {}

    /**
     * Starts gossip.
     *
     * @param self first description of this node
     * @param peers gossip addresses of nodes to join through
     * @param listener see {@link Membership}
     * @throws IOException when it cannot start; the message says what to do
     */
    Membership startGossip(Member self, List<HostPort> peers, Consumer<MembershipEvent> listener)
            throws IOException;

    /**
     * Opens the metadata log.
     *
     * @param images receives each new image, in order, on the apply thread
     * @param fatal called once when the log cannot continue
     * @throws IOException when the directory cannot be used; the message says what to do
     */
    OpenMetadata openMetadata(
            QuorumNode quorumNode, Consumer<MetadataImage> images, Consumer<Throwable> fatal)
            throws IOException;

    /**
     * This node's place in the metadata quorum.
     *
     * @param directory where the log is kept
     * @param self this node with its data directory
     * @param advertised Raft address for other nodes
     * @param founds whether a directory without a log becomes a quorum of this node alone;
     *     otherwise the node waits to be added to the cluster's quorum
     * @param peers present addresses of the others
     */
    record QuorumNode(
            Path directory,
            PeerId self,
            String clusterId,
            HostPort advertised,
            boolean founds,
            Supplier<Map<PeerId, HostPort>> peers) {}

    /** Whether the directory holds a metadata log of the cluster. */
    boolean hasMetadata(QuorumNode quorumNode);

    /**
     * The identity that a node's data directory has according to its metadata log; empty when that
     * log does not know the node.
     *
     * @param directory where the log is kept; may be missing
     */
    Optional<DirectoryIdentity> identityOf(String nodeId, Path directory) throws IOException;

    /**
     * The stored metadata, if its version is below {@code level}. Changes nothing.
     *
     * @param directory where the log is kept; may be missing
     */
    default Optional<MetadataImage> metadataBelow(int level, Path directory) {
        return Optional.empty();
    }

    /** The log and the quorum that keeps it; closing the log closes both. */
    record OpenMetadata(MetadataLog log, MetadataQuorum quorum) {}

    /** Frees the ports of services that were not opened. */
    @Override
    void close() throws IOException;

    /** The mark of an unfinished bootstrap; empty when the metadata is not kept in files. */
    default Optional<BootstrapMark> bootstrapMark(Path directory, String clusterId) {
        return Optional.empty();
    }
}
