package io.mlog.broker.life;

import io.mlog.core.membership.Member;
import io.mlog.core.membership.Membership;
import io.mlog.core.membership.MembershipEvent;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.HostPort;
import io.mlog.storage.DirectoryIdentity;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * A {@link ClusterInMemory} that takes over any data directory as its own, and puts something in
 * front of its metadata log.
 */
public final class LibrariesInMemory implements ClusterServices {
    private final ClusterInMemory cluster = new ClusterInMemory();
    private final UnaryOperator<MetadataLog> metadata;

    public LibrariesInMemory() {
        this(UnaryOperator.identity());
    }

    /** With something in front of the metadata log. */
    public LibrariesInMemory(UnaryOperator<MetadataLog> metadata) {
        this.metadata = metadata;
    }

    @Override
    public HostPort gossipAddress() {
        return cluster.gossipAddress();
    }

    @Override
    public HostPort raftAddress() {
        return cluster.raftAddress();
    }

    @Override
    public Membership startGossip(
            Member self, List<HostPort> peers, Consumer<MembershipEvent> listener) {
        return cluster.startGossip(self, peers, listener);
    }

    @Override
    public OpenMetadata openMetadata(
            QuorumNode quorumNode, Consumer<MetadataImage> images, Consumer<Throwable> fatal) {
        OpenMetadata opened = cluster.openMetadata(quorumNode, images, fatal);
        return new OpenMetadata(metadata.apply(opened.log()), opened.quorum());
    }

    @Override
    public boolean hasMetadata(QuorumNode quorumNode) {
        return true;
    }

    @Override
    public Optional<DirectoryIdentity> identityOf(String nodeId, Path directory) {
        return Optional.empty();
    }

    @Override
    public void close() {}
}
