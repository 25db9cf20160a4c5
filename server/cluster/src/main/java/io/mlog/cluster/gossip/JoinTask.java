package io.mlog.cluster.gossip;

import io.mlog.cluster.gossip.wire.BootIdentity;
import io.mlog.cluster.gossip.wire.GossipMessage;
import io.mlog.cluster.gossip.wire.GossipTransport;
import io.mlog.cluster.gossip.wire.MemberStatusRecord;
import io.mlog.cluster.gossip.wire.MemberStatusRecord.Status;
import io.mlog.cluster.gossip.wire.Packet;
import io.mlog.cluster.gossip.wire.Packet.MembershipGossip;
import io.mlog.cluster.gossip.wire.Packet.Ping;
import io.mlog.cluster.gossip.wire.Packet.Sync;
import io.mlog.cluster.gossip.wire.Packet.TagsAnswer;
import io.mlog.cluster.gossip.wire.Packet.TagsRequest;
import io.mlog.cluster.gossip.wire.Refusal;
import io.mlog.cluster.net.RateLimitedLog;
import io.mlog.core.membership.Member;
import io.mlog.core.membership.MemberState;
import io.mlog.core.membership.MembershipEvent;
import io.mlog.core.membership.MembershipEvent.Failed;
import io.mlog.core.membership.MembershipEvent.Joined;
import io.mlog.core.membership.MembershipEvent.Left;
import io.mlog.core.membership.MembershipEvent.Suspected;
import io.mlog.core.membership.MembershipEvent.Updated;
import io.mlog.model.HostPort;
import java.io.EOFException;
import java.io.IOException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Introduces this node to others as {@link JoinSchedule} decides, on its own virtual thread, and
 * logs a warning when that does not succeed. An introduction is the library's message with which
 * two members exchange their whole member lists.
 */
final class JoinTask implements AutoCloseable {
    private static final int FAILURES_BEFORE_A_LINE = 4;

    /** Nodes that are started together respond within this time. */
    private static final long PEERS_START_MS = 10_000;

    private static final long END_MS = 1_000;
    private static final Logger LOG = LoggerFactory.getLogger(JoinTask.class);

    private final JoinSchedule schedule;
    private final PeerContacts contacts;
    private final GossipTransport transport;
    private final Supplier<Member> self;
    private final Supplier<MemberRegistry.View> view;
    private final long describeMs;
    private final RateLimitedLog complaints = new RateLimitedLog(LOG, System::nanoTime);
    private final long startNanos = System.nanoTime();
    private final AtomicInteger incarnation = new AtomicInteger();
    private final Semaphore wakeUps = new Semaphore(0);
    private final CompletableFuture<Void> joined = new CompletableFuture<>();
    private final Thread thread =
            Thread.ofVirtual().name("gossip-joining").unstarted(this::introduceAll);
    private volatile @Nullable Answer firstAnswer;
    private volatile boolean anyWentAway;
    private volatile boolean closed;

    /** The boots that the first answering peer knows, and until when this node waits for them. */
    private record Answer(Set<String> boots, long untilMs) {}

    /**
     * @param describeMs time within which the members that a peer knows describe themselves
     */
    JoinTask(
            JoinSchedule schedule,
            PeerContacts contacts,
            GossipTransport transport,
            Supplier<Member> self,
            Supplier<MemberRegistry.View> view,
            long describeMs) {
        this.schedule = schedule;
        this.contacts = contacts;
        this.transport = transport;
        this.self = self;
        this.view = view;
        this.describeMs = describeMs;
    }

    void start() {
        thread.start();
    }

    /** See {@link io.mlog.core.membership.Membership#joined}. */
    CompletableFuture<Void> joined() {
        return joined.copy();
    }

    /** A member came or went. */
    void follow(MembershipEvent event) {
        Member member = event.member();
        switch (event) {
            case Joined joinedNow -> schedule.isThere(member.nodeId());
            case Updated updated -> schedule.isThere(member.nodeId());
            case Left left -> {
                if (!member.state().equals(MemberState.LEAVING)) {
                    wentAway(member);
                }
            }
            case Failed failed -> wentAway(member);
            case Suspected suspected -> {
                // The member is still present.
            }
        }
        wakeUps.release();
    }

    /** A message arrived, from anyone. */
    void received(GossipMessage message) {
        if (message.packet() instanceof Sync sync && sync.isAnswer()) {
            schedule.answered();
            contacts.responded(message);
            if (firstAnswer == null) {
                firstAnswer = new Answer(others(sync), nowMs() + describeMs);
                wakeUps.release();
            }
        }
    }

    /**
     * Follows this node's incarnation in the library's packets: an introduction with a lower
     * incarnation would not clear a suspicion of this node.
     */
    void sending(Packet packet) {
        switch (packet) {
            case Sync sync -> sync.records().forEach(this::learnIncarnation);
            case MembershipGossip gossip -> learnIncarnation(gossip.record());
            case Ping ping -> {
                // Contains no incarnation.
            }
            case TagsRequest request -> {
                // Contains no incarnation.
            }
            case TagsAnswer answer -> {
                // Contains no incarnation.
            }
        }
    }

    private void learnIncarnation(MemberStatusRecord record) {
        if (record.boot().id().equals(self.get().id())) {
            incarnation.accumulateAndGet(record.incarnation(), Math::max);
        }
    }

    /** A peer refuses our messages. */
    void refused(HostPort peer, Refusal refusal) {
        if (refusal == Refusal.OURSELVES) {
            schedule.isSelf(peer);
            contacts.isSelf(peer);
            wakeUps.release();
        } else {
            schedule.refused(peer);
        }
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        joined.cancel(false);
        try {
            thread.join(END_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void wentAway(Member member) {
        anyWentAway = true;
        schedule.wentAway(member.nodeId(), member.gossipAddress(), nowMs());
    }

    private Set<String> others(Sync sync) {
        return sync.records().stream()
                .filter(record -> record.status() == Status.ALIVE)
                .map(record -> record.boot().id())
                .filter(id -> !id.equals(self.get().id()))
                .collect(Collectors.toSet());
    }

    private void introduceAll() {
        try {
            while (!closed) {
                long nowMs = nowMs();
                Set<HostPort> present = present();
                schedule.due(nowMs, present).forEach(this::contact);
                if (present.isEmpty() && nowMs >= PEERS_START_MS) {
                    schedule.silent(nowMs).forEach(this::complainOfSilence);
                }
                checkJoined(nowMs);
                var _ = wakeUps.tryAcquire(waitMs(nowMs), TimeUnit.MILLISECONDS);
                wakeUps.drainPermits();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void contact(HostPort address) {
        Member me = self.get();
        BootIdentity boot = new BootIdentity(me.nodeId(), me.bootEpoch(), me.gossipAddress());
        Sync introduction =
                new Sync(
                        false,
                        List.of(new MemberStatusRecord(boot, Status.ALIVE, incarnation.get())));
        // A peer that is still starting is slow, and another handshake would slow it further.
        boolean afresh = anyWentAway || nowMs() >= PEERS_START_MS;
        transport
                .contact(address, contacts.correlation(address), introduction, afresh)
                .whenComplete((done, e) -> {
                    if (e == null) {
                        schedule.delivered(address, nowMs());
                    } else {
                        undelivered(address, e);
                    }
                });
    }

    private void undelivered(HostPort address, Throwable cause) {
        schedule.undelivered(address);
        LOG.debug("gossip did not reach {}: {}", address, cause.toString());
        if (nowMs() >= PEERS_START_MS
                && schedule.isPeer(address)
                && schedule.failures(address) >= FAILURES_BEFORE_A_LINE) {
            complaints.warn(
                    address.toString(),
                    "no response from peer %s: %s; retrying".formatted(address, words(cause)));
        }
    }

    private void complainOfSilence(HostPort address) {
        complaints.warn(
                address.toString(),
                "peer %s accepts gossip from this node, but no response arrives: check that the peer can reach %s (--advertise-addr); retrying"
                        .formatted(address, self.get().gossipAddress()));
    }

    private void checkJoined(long nowMs) {
        Answer answer = firstAnswer;
        if (schedule.hasNoPeers()
                || (answer != null
                        && (nowMs >= answer.untilMs
                                || view.get().boots().containsAll(answer.boots)))) {
            joined.complete(null);
        }
    }

    private long waitMs(long nowMs) {
        Answer answer = firstAnswer;
        long wait = schedule.waitMs(nowMs);
        return answer == null || joined.isDone()
                ? wait
                : Math.clamp(answer.untilMs - nowMs, 1, wait);
    }

    private Set<HostPort> present() {
        String nodeId = self.get().nodeId();
        return view.get().members().stream()
                .filter(member -> !member.nodeId().equals(nodeId))
                .map(Member::gossipAddress)
                .collect(Collectors.toSet());
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }

    private static String words(Throwable cause) {
        String message = cause.getMessage();
        return switch (cause) {
            case UnknownHostException unknown -> "unknown host";
            case EOFException end -> "the peer closed the connection";
            case IOException failed when message != null -> message;
            default -> cause.toString();
        };
    }
}
