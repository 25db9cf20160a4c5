package io.mlog.broker.life;

import io.mlog.broker.life.ClusterServices.OpenMetadata;
import io.mlog.broker.life.ClusterServices.QuorumNode;
import io.mlog.broker.net.GossipPort;
import io.mlog.cluster.gossip.GossipMembership;
import io.mlog.cluster.gossip.GossipSettings;
import io.mlog.cluster.gossip.GossipTiming;
import io.mlog.cluster.net.ClusterKey;
import io.mlog.cluster.net.Sealing;
import io.mlog.cluster.raft.RaftSettings;
import io.mlog.cluster.raft.RatisMetadataLog;
import io.mlog.cluster.raft.ReopeningMetadataLog;
import io.mlog.cluster.raft.files.BootstrapMark;
import io.mlog.cluster.raft.files.RaftHistory;
import io.mlog.cluster.raft.files.RecordedPeer;
import io.mlog.cluster.raft.rpc.OtherQuorum;
import io.mlog.cluster.raft.rpc.RaftPort;
import io.mlog.config.NodeConfig;
import io.mlog.config.Secret;
import io.mlog.core.membership.Member;
import io.mlog.core.membership.Membership;
import io.mlog.core.membership.MembershipEvent;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.HostPort;
import io.mlog.storage.DirectoryIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Raft and gossip on this machine; the Raft port is bound before anything else starts, and the
 * broker's listener binds the gossip port.
 */
public final class NetworkClusterServices implements ClusterServices {
    private final GossipPort gossip;
    private final RaftPort raft;
    private final Sealing sealing;

    private NetworkClusterServices(GossipPort gossip, RaftPort raft, NodeConfig config) {
        this.gossip = gossip;
        this.raft = raft;
        List<ClusterKey> keys =
                config.clusterKeys().stream().map(Secret::text).map(ClusterKey::of).toList();
        sealing = new Sealing(keys, config::sealingOptional);
    }

    /**
     * Binds the Raft port.
     *
     * @throws IOException when the port is not available; the message names the flag
     */
    public static NetworkClusterServices bind(NodeConfig config) throws IOException {
        return new NetworkClusterServices(
                new GossipPort(config.gossipAddress()),
                RaftPort.bind(config.raftAddress()),
                config);
    }

    @Override
    public HostPort gossipAddress() {
        return gossip.address();
    }

    @Override
    public Optional<GossipPort> gossipPort() {
        return Optional.of(gossip);
    }

    @Override
    public HostPort raftAddress() {
        return raft.address();
    }

    @Override
    public void reportOtherQuorums(Consumer<OtherQuorum> listener) {
        raft.reportOtherQuorums(listener);
    }

    @Override
    public Membership startGossip(
            Member self, List<HostPort> peers, Consumer<MembershipEvent> listener)
            throws IOException {
        return GossipMembership.start(
                gossip, new GossipSettings(self, peers, sealing, GossipTiming.local()), listener);
    }

    @Override
    public OpenMetadata openMetadata(
            QuorumNode quorumNode, Consumer<MetadataImage> images, Consumer<Throwable> fatal)
            throws IOException {
        ReopeningMetadataLog log =
                ReopeningMetadataLog.start(
                        settings(quorumNode), raft, quorumNode.peers()::get, images, fatal);
        return new OpenMetadata(log, log);
    }

    @Override
    public boolean hasMetadata(QuorumNode quorumNode) {
        return RatisMetadataLog.exists(settings(quorumNode));
    }

    @Override
    public Optional<DirectoryIdentity> identityOf(String nodeId, Path directory)
            throws IOException {
        return RecordedPeer.find(nodeId, directory)
                .map(found ->
                        new DirectoryIdentity(
                                found.clusterId(), nodeId, found.peer().directoryId()));
    }

    @Override
    public Optional<BootstrapMark> bootstrapMark(Path directory, String clusterId) {
        return Optional.of(new BootstrapMark(directory, clusterId));
    }

    @Override
    public Optional<MetadataImage> metadataBelow(int level, Path directory) {
        return RaftHistory.below(level, directory);
    }

    private RaftSettings settings(QuorumNode quorumNode) {
        return RaftSettings.of(
                quorumNode.self(),
                quorumNode.clusterId(),
                quorumNode.directory(),
                quorumNode.advertised(),
                quorumNode.founds() ? RaftSettings.Start.FOUND : RaftSettings.Start.JOIN,
                sealing);
    }

    @Override
    public void close() throws IOException {
        try (gossip) {
            raft.close();
        }
    }
}
