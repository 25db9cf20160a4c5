package io.mlog.broker.life;

import io.mlog.core.membership.Member;
import io.mlog.core.membership.Membership;
import io.mlog.core.membership.MembershipEvent;
import io.mlog.core.membership.OtherCluster;
import io.mlog.core.membership.PeerContact;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.HostPort;
import io.mlog.storage.DirectoryIdentity;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/**
 * A cluster of the brokers that are started on this object, without Raft, gossip, their ports and
 * their files: for brokers inside another program. They share one metadata, which lives as long as
 * this object, so a broker that stops and starts again on the same files finds its topics. The
 * first broker founds the cluster; each further one needs a node id of its own and a peer, whose
 * address is not used. Any thread.
 */
public final class ClusterInMemory implements ClusterServices {
    /** No port at all, so that nothing can ever connect there. */
    private static final HostPort NOWHERE = new HostPort("127.0.0.1", 0);

    private final SharedMetadata metadata = new SharedMetadata();
    private final Map<String, Present> present = new ConcurrentSkipListMap<>();

    /** A cluster without brokers and topics. */
    public ClusterInMemory() {}

    /** The metadata after the last command, which brokers may not have acted on yet. */
    public MetadataImage image() {
        return metadata.image();
    }

    /**
     * Takes no more commands from the node's present boot, as if its process had ended: it hands
     * nothing over, and the others have to find out that it is gone.
     */
    public void cutOff(String nodeId) {
        metadata.named(nodeId).ifPresent(metadata::disconnect);
    }

    @Override
    public HostPort gossipAddress() {
        return NOWHERE;
    }

    @Override
    public HostPort raftAddress() {
        return NOWHERE;
    }

    @Override
    public Membership startGossip(
            Member self, List<HostPort> peers, Consumer<MembershipEvent> listener) {
        Present member = new Present(self);
        present.put(self.nodeId(), member);
        return member;
    }

    /**
     * Opens the metadata as it is now.
     *
     * @throws IllegalStateException when the node's boot before has not closed it
     */
    @Override
    public OpenMetadata openMetadata(
            QuorumNode quorumNode, Consumer<MetadataImage> images, Consumer<Throwable> fatal) {
        MetadataInMemory log = MetadataInMemory.open(quorumNode.self(), metadata, images, fatal);
        return new OpenMetadata(log, log);
    }

    @Override
    public boolean hasMetadata(QuorumNode quorumNode) {
        return image().clusterId().equals(quorumNode.clusterId());
    }

    @Override
    public Optional<DirectoryIdentity> identityOf(String nodeId, Path directory) {
        return Optional.empty();
    }

    @Override
    public void close() {}

    /** A member that sees the others. It has no events: the metadata tells who is gone. */
    private final class Present implements Membership {
        private volatile Member self;

        Present(Member self) {
            this.self = self;
        }

        @Override
        public Member self() {
            return self;
        }

        @Override
        public List<Member> members() {
            return present.values().stream().map(Present::self).toList();
        }

        @Override
        public List<PeerContact> peers() {
            return List.of();
        }

        @Override
        public Optional<OtherCluster> otherCluster() {
            return Optional.empty();
        }

        @Override
        public List<Member> rivals() {
            return List.of();
        }

        @Override
        public CompletableFuture<Void> joined() {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public synchronized void updateState(String state) {
            self = self.withState(state);
        }

        @Override
        public synchronized void updateClusterId(String clusterId) {
            self = self.withClusterId(clusterId);
        }

        @Override
        public CompletableFuture<Void> leave() {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void close() {
            present.remove(self.nodeId(), this);
        }
    }
}
