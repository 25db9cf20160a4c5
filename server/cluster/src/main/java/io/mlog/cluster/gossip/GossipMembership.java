package io.mlog.cluster.gossip;

import io.mlog.cluster.gossip.wire.GossipMessage;
import io.mlog.cluster.gossip.wire.GossipTransport;
import io.mlog.cluster.gossip.wire.Packet;
import io.mlog.cluster.gossip.wire.Refusal;
import io.mlog.cluster.gossip.wire.TransportListener;
import io.mlog.cluster.gossip.wire.WireSettings;
import io.mlog.cluster.net.Acceptor;
import io.mlog.core.membership.Member;
import io.mlog.core.membership.Membership;
import io.mlog.core.membership.MembershipEvent;
import io.mlog.core.membership.OtherCluster;
import io.mlog.core.membership.PeerContact;
import io.mlog.model.HostPort;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Membership by scalecube-cluster, which pings, suspects and spreads news (SWIM), over our wire.
 * {@link MemberRegistry} maps boots to nodes, and {@link JoinTask} introduces this node to others;
 * which boot counts is decided by {@link io.mlog.core.membership.MemberTable}'s.
 */
public final class GossipMembership implements Membership {
    private static final long SPREAD_MS = 1_500;
    private static final long LEAVE_MS = 5_000;
    private static final long OTHER_CLUSTER_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final int MANY_NODES = 8;
    private static final long WARM_UP_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final MemberRegistry registry;
    private final PeerContacts contacts;
    private final JoinTask joining;
    private final GossipTransport transport;
    private final ScalecubeGossip library;
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile Member self;
    private volatile @Nullable Heard heard;
    private CompletableFuture<Void> lastSpread = CompletableFuture.completedFuture(null);
    private @Nullable CompletableFuture<Void> leaving;

    private record Heard(OtherCluster cluster, long atNanos) {}

    private GossipMembership(
            Acceptor port, GossipSettings settings, Consumer<MembershipEvent> listener) {
        self = settings.self();
        JoinSchedule schedule = new JoinSchedule(settings.peers());
        schedule.isSelf(self.gossipAddress());
        schedule.isSelf(port.address());
        contacts = new PeerContacts(settings.peers(), self.bootEpoch());
        contacts.isSelf(self.gossipAddress());
        contacts.isSelf(port.address());
        transport =
                new GossipTransport(
                        port,
                        new WireSettings(self.gossipAddress(), settings.sealing()),
                        new Letters());
        joining =
                new JoinTask(
                        schedule,
                        contacts,
                        transport,
                        this::self,
                        this::view,
                        settings.timing().tagsTimeoutMs());
        registry =
                new MemberRegistry(
                        self,
                        event -> {
                            joining.follow(event);
                            listener.accept(event);
                        });
        library = new ScalecubeGossip(self, settings.timing(), transport, registry);
    }

    /**
     * Starts gossip: from now on other nodes can join through this one, and it keeps trying to join
     * through its peers. Blocks for a moment, not until it has joined.
     *
     * @param port where this node listens; closed with the membership, also when the start fails
     * @param listener see {@link Membership}
     * @throws IOException when the library cannot start
     */
    public static GossipMembership start(
            Acceptor port, GossipSettings settings, Consumer<MembershipEvent> listener)
            throws IOException {
        GossipMembership membership = new GossipMembership(port, settings, listener);
        try {
            membership.library.start();
        } catch (RuntimeException e) {
            membership.close();
            throw new IOException("gossip on %s did not start: %s".formatted(port.address(), e), e);
        }
        membership.joining.start();
        return membership;
    }

    @Override
    public Member self() {
        return self;
    }

    @Override
    public List<Member> members() {
        return registry.view().members();
    }

    @Override
    public List<PeerContact> peers() {
        return contacts.all();
    }

    @Override
    public Optional<OtherCluster> otherCluster() {
        return Optional.ofNullable(heard)
                .filter(last -> System.nanoTime() - last.atNanos() < OTHER_CLUSTER_NANOS)
                .map(Heard::cluster);
    }

    @Override
    public List<Member> rivals() {
        return registry.view().rivals();
    }

    /** How many boots are known besides this one, including those that do not count as members. */
    int boots() {
        return view().boots().size();
    }

    @Override
    public CompletableFuture<Void> joined() {
        return joining.joined();
    }

    @Override
    public synchronized void updateState(String state) {
        describe(self.withState(state));
    }

    @Override
    public synchronized void updateClusterId(String clusterId) {
        if (!self.clusterId().isEmpty() && !self.clusterId().equals(clusterId)) {
            throw new IllegalStateException(
                    "node %s belongs to cluster %s and cannot join cluster %s"
                            .formatted(self.nodeId(), self.clusterId(), clusterId));
        }
        describe(self.withClusterId(clusterId));
    }

    private MemberRegistry.View view() {
        return registry.view();
    }

    private void describe(Member described) {
        byte[] tags = TagsCodec.encode(described);
        self = described;
        registry.describeSelf(described);
        lastSpread = library.describe(tags);
    }

    @Override
    public synchronized CompletableFuture<Void> leave() {
        if (leaving == null) {
            leaving =
                    lastSpread
                            .copy()
                            .completeOnTimeout(null, SPREAD_MS, TimeUnit.MILLISECONDS)
                            .handle((done, e) -> null)
                            .thenCompose(spread -> library.leave())
                            .completeOnTimeout(null, LEAVE_MS, TimeUnit.MILLISECONDS);
        }
        return leaving.copy();
    }

    /** The library's own thread ends within a second after this has returned. */
    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        joining.close();
        transport.close();
        library.stop();
        registry.close();
        try {
            transport.awaitEnd();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Receives the messages of the wire before the library does. */
    private final class Letters implements TransportListener {
        private final long startNanos = System.nanoTime();
        private volatile boolean anyBroken;

        /**
         * Many nodes that start together miss the ping timeout, and their refutations make them
         * miss the next one. So such a node suspects no member at first, unless a connection has
         * broken or a node ID is in dispute. The controller's fencing does not need these pings.
         */
        @Override
        public boolean sendsPings() {
            return anyBroken
                    || System.nanoTime() - startNanos >= WARM_UP_NANOS
                    || Math.max(peers().size(), boots()) + 1 < MANY_NODES
                    || !rivals().isEmpty();
        }

        @Override
        public String clusterId() {
            return self.clusterId();
        }

        @Override
        public Optional<Packet> admit(GossipMessage message) {
            Optional<Packet> admitted =
                    PacketFilter.admit(self, registry.view().boots(), message.packet());
            joining.received(message);
            return admitted;
        }

        @Override
        public void sending(Packet packet) {
            joining.sending(packet);
        }

        @Override
        public void attempted(HostPort peer, boolean accepted) {
            contacts.attempted(peer, accepted);
        }

        @Override
        public void otherCluster(OtherCluster other) {
            heard = new Heard(other, System.nanoTime());
        }

        @Override
        public void broken(HostPort peer) {
            anyBroken = true;
            registry.broken(peer);
        }

        @Override
        public void refused(HostPort peer, Refusal refusal) {
            joining.refused(peer, refusal);
        }
    }
}
