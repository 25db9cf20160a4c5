package io.mlog.broker.life;

import io.mlog.core.membership.Member;
import io.mlog.core.membership.MemberState;
import io.mlog.core.membership.Membership;
import io.mlog.core.membership.MembershipEvent;
import io.mlog.core.membership.OtherCluster;
import io.mlog.core.membership.PeerContact;
import io.mlog.model.HostPort;
import io.mlog.model.PeerId;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The nodes around this one, as gossip shows them. Gossip may start after the broker serves; until
 * then the list is empty. Any thread; guarded by its monitor, under which nothing blocks.
 */
public final class ClusterMembers implements Consumer<MembershipEvent>, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterMembers.class);
    private static final long LEAVE_MS = 3000;

    private final List<Consumer<MembershipEvent>> followers = new CopyOnWriteArrayList<>();
    private volatile @Nullable Membership membership;
    private @Nullable Thread starting; // guarded by this
    private @Nullable String clusterId; // guarded by this; told once gossip has begun
    private @Nullable String state; // guarded by this; told once gossip has begun
    private boolean closed; // guarded by this

    /** Starts gossip; {@code listener} is this object. */
    public interface Start {
        /** Starts gossip; may block for a moment. */
        Membership gossip(Consumer<MembershipEvent> listener) throws IOException;
    }

    /** No nodes yet: gossip has not begun. */
    public ClusterMembers() {}

    /** Starts gossip now. */
    public void begin(Start start) throws IOException {
        joinBy(start.gossip(this));
    }

    /**
     * Starts gossip on a thread of its own, for a broker that can serve without other nodes, or
     * that others will find; a failure is logged, and then no node can join through this broker.
     */
    public synchronized void beginLater(Start start) {
        starting =
                Thread.ofPlatform()
                        .daemon()
                        .name("mlog-gossip-start")
                        .start(() -> {
                            try {
                                joinBy(start.gossip(this));
                            } catch (IOException | RuntimeException e) {
                                LOG.error(
                                        "other nodes cannot join the cluster through this node: {}",
                                        e.toString());
                            }
                        });
    }

    private void joinBy(Membership started) {
        synchronized (this) {
            if (!closed) {
                if (clusterId != null) {
                    started.updateClusterId(clusterId);
                }
                if (state != null) {
                    started.updateState(state);
                }
                membership = started;
                notifyAll();
                return;
            }
        }
        started.close();
    }

    /** Passes later events on to {@code follower}, on gossip's thread; it must not block. */
    public void follow(Consumer<MembershipEvent> follower) {
        followers.add(follower);
    }

    @Override
    public void accept(MembershipEvent event) {
        Member member = event.member();
        switch (event) {
            case MembershipEvent.Joined joined ->
                    LOG.info("discovered node {} at {}", member.nodeId(), member.gossipAddress());
            case MembershipEvent.Updated(Member before, Member after) -> {
                if (before.bootEpoch() != after.bootEpoch()) {
                    LOG.info("node {} restarted at {}", after.nodeId(), after.gossipAddress());
                }
            }
            case MembershipEvent.Suspected suspected ->
                    LOG.debug("lost a connection to node {}", member.nodeId());
            case MembershipEvent.Left left ->
                    LOG.info("node {} has left ({})", member.nodeId(), member.state());
            case MembershipEvent.Failed failed ->
                    LOG.warn("node {} is unreachable", member.nodeId());
        }
        synchronized (this) {
            notifyAll();
        }
        followers.forEach(follower -> follower.accept(event));
    }

    /** The present nodes, this one included; empty before gossip has started. */
    public List<Member> members() {
        Membership present = membership;
        return present == null ? List.of() : present.members();
    }

    /** Other live processes under this node's id, see {@link Membership#rivals}. */
    public List<Member> rivals() {
        Membership present = membership;
        return present == null ? List.of() : present.rivals();
    }

    /** The configured peers, see {@link Membership#peers}; empty before gossip has started. */
    public List<PeerContact> peers() {
        Membership present = membership;
        return present == null ? List.of() : present.peers();
    }

    /** See {@link Membership#otherCluster}. */
    public Optional<OtherCluster> otherCluster() {
        Membership present = membership;
        return present == null ? Optional.empty() : present.otherCluster();
    }

    /** The Raft addresses of the present nodes, by peer id. */
    public Map<PeerId, HostPort> raftPeers() {
        Map<PeerId, HostPort> peers = new HashMap<>();
        for (Member member : members()) {
            peers.put(new PeerId(member.nodeId(), member.directoryId()), member.raftAddress());
        }
        return peers;
    }

    /**
     * Waits until {@code condition} holds or {@code patienceMs} have passed; returns whether it
     * holds.
     */
    public synchronized boolean await(BooleanSupplier condition, long patienceMs)
            throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(patienceMs);
        while (!condition.getAsBoolean()) {
            long leftMs = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
            if (leftMs <= 0) {
                return false;
            }
            // Some changes of the answer are not events: check again after a moment.
            wait(Math.min(leftMs, 100));
        }
        return true;
    }

    /** Whether a configured peer has answered. */
    public boolean joined() {
        Membership present = membership;
        return present != null && present.joined().isDone();
    }

    /** Tells the other nodes which cluster this node belongs to. */
    public synchronized void belongTo(String cluster) {
        clusterId = cluster;
        Membership present = membership;
        if (present != null) {
            present.updateClusterId(cluster);
        }
    }

    /** Tells the other nodes the state of this node; see {@link MemberState}. */
    public synchronized void say(String doing) {
        state = doing;
        Membership present = membership;
        if (present != null) {
            present.updateState(doing);
        }
    }

    /** Says goodbye, if other nodes are present; blocks for a few seconds at most. */
    public void sayGoodbye(String state) {
        Membership present = membership;
        if (present == null || present.members().size() < 2) {
            return;
        }
        try {
            present.updateState(state);
            present.leave().get(LEAVE_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("could not announce the shutdown to the other nodes", e);
        }
    }

    @Override
    public void close() {
        Thread unfinished;
        synchronized (this) {
            closed = true;
            unfinished = starting;
        }
        if (unfinished != null) {
            try {
                unfinished.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        Membership present = membership;
        if (present != null) {
            present.close();
        }
    }
}
