package io.mlog.simulation;

import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.quorum.MetadataQuorum;
import io.mlog.core.metadata.quorum.Pings;
import io.mlog.core.metadata.quorum.QuorumChange;
import io.mlog.core.metadata.quorum.QuorumLeadership;
import io.mlog.core.metadata.quorum.QuorumListener;
import io.mlog.core.metadata.quorum.QuorumMember;
import io.mlog.core.metadata.quorum.QuorumView;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.model.PeerId;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** One process as a member of the {@link Quorum}: its state of the metadata, and its commands. */
final class SimulatedQuorumMember implements MetadataLog, MetadataQuorum {
    private static final long TIMEOUT_MICROS = 1_500_000;
    private static final long TRY_AGAIN_MICROS = 80_000;
    private static final int LATEST_MICROS = 3_000_000;

    /** Most images that arrive at once. */
    private static final int MOST_AT_ONCE = 4;

    private final Quorum quorum;
    private final int node;
    private final PeerId self;
    private final Lifetime lifetime;
    private final Scheduler scheduler;
    private final Consumer<MetadataImage> published;
    private final List<QuorumListener> listeners = new ArrayList<>();
    private final List<Awaited> awaited = new ArrayList<>();
    private final String told;
    private final Pings pings;
    private int applied;
    private boolean beingTold;
    private long heardMicros;
    private QuorumLeadership leadership = new QuorumLeadership(0, Optional.empty(), false);

    /** An action to run when this node has applied an index. */
    private record Awaited(int index, Runnable done) {}

    /**
     * A pending command.
     *
     * @param outages number of outages when it was sent: the next outage drops it
     */
    private record Sent(
            MetadataCommand command, int outages, CompletableFuture<CommandResult> done) {}

    SimulatedQuorumMember(
            Quorum quorum,
            int node,
            PeerId self,
            Lifetime lifetime,
            Scheduler scheduler,
            int applied,
            Pings pings,
            Consumer<MetadataImage> published) {
        this.quorum = quorum;
        this.node = node;
        this.self = self;
        this.lifetime = lifetime;
        this.scheduler = scheduler;
        this.applied = applied;
        this.pings = pings;
        this.published = published;
        this.heardMicros = scheduler.nowMicros();
        this.told = "node " + node + " applies";
    }

    int node() {
        return node;
    }

    Lifetime lifetime() {
        return lifetime;
    }

    // ---- what the quorum tells

    boolean isBeingTold() {
        return beingTold || applied == quorum.lastIndex();
    }

    /** The present decisions arrive after that delay, if the network then allows it. */
    void isTold(long delayMicros) {
        beingTold = true;
        int upTo = quorum.lastIndex();
        lifetime.afterMicros(
                delayMicros,
                told,
                () -> {
                    beingTold = false;
                    if (quorum.tells(node)) {
                        learns(Math.min(upTo, applied + MOST_AT_ONCE));
                        if (!isBeingTold()) {
                            isTold(quorum.delayMicros());
                        }
                    }
                });
    }

    /** This node applies the decisions up to an index. */
    void learns(int upTo) {
        while (applied < upTo) {
            applied++;
            published.accept(image());
            complete();
        }
    }

    private void complete() {
        for (Iterator<Awaited> all = awaited.iterator(); all.hasNext(); ) {
            Awaited next = all.next();
            if (next.index <= applied) {
                all.remove();
                lifetime.execute(next.done);
            }
        }
    }

    void hears(QuorumLeadership now) {
        heardMicros = scheduler.nowMicros();
        change(now);
    }

    /** A leader that hears no other node steps down after a while. */
    void hearsNothing(long patienceMs) {
        if (silentMs() > patienceMs && leadership.leading()) {
            change(new QuorumLeadership(leadership.term(), Optional.empty(), false));
        }
    }

    private void change(QuorumLeadership now) {
        if (!now.equals(leadership)) {
            leadership = now;
            List.copyOf(listeners).forEach(each -> each.leadershipChanged(now));
        }
    }

    boolean leads(long term) {
        return leadership.leading() && leadership.term() == term;
    }

    void connectionLost(int peer) {
        SimulatedQuorumMember gone = quorum.seatOf(peer);
        MetadataImage image = image();
        if (gone == null && image.brokers().get(peer) != null) {
            PeerId name = new PeerId("node-" + peer, image.brokers().get(peer).directoryId());
            listeners.forEach(each -> each.connectionLost(name));
        }
    }

    // ---- MetadataLog

    @Override
    public CompletableFuture<CommandResult> submit(MetadataCommand command) {
        CompletableFuture<CommandResult> done = new CompletableFuture<>();
        lifetime.afterMicros(
                TIMEOUT_MICROS,
                "command timeout",
                () ->
                        done.completeExceptionally(
                                new MlogException(
                                        ErrorCode.REQUEST_TIMED_OUT, "no answer in time")));
        Sent sent = new Sent(command, quorum.outages(), done);
        scheduler.after(quorum.delayMicros(), "command arrives", () -> attempt(sent));
        return done;
    }

    /** The command travels to the leader, even if its sender has died. */
    private void attempt(Sent sent) {
        if (sent.done.isDone()
                || sent.outages != quorum.outages()
                || (lifetime.isOver() && !quorum.reaches(quorum.leader()))) {
            return;
        }
        if (!lifetime.isOver() && !quorum.reaches(node)) {
            scheduler.after(TRY_AGAIN_MICROS, "command again", () -> attempt(sent));
            return;
        }
        switch (quorum.fate()) {
            case APPLIED -> decide(sent.command, sent.done);
            case LATE -> {
                long late = quorum.delayMicros() * LATEST_MICROS / 10_000;
                scheduler.after(
                        Math.min(late, LATEST_MICROS), "late command", () -> decideLate(sent));
            }
            case LOST -> {}
        }
    }

    private void decideLate(Sent sent) {
        if (sent.outages == quorum.outages() && quorum.reaches(quorum.leader())) {
            decide(sent.command, sent.done);
        }
    }

    private void decide(MetadataCommand command, CompletableFuture<CommandResult> done) {
        CommandResult result = quorum.apply(command);
        await(quorum.lastIndex(), () -> done.complete(result));
    }

    private void await(int index, Runnable done) {
        awaited.add(new Awaited(index, done));
        complete();
    }

    @Override
    public CompletableFuture<Long> barrier() {
        CompletableFuture<Long> done = new CompletableFuture<>();
        lifetime.afterMicros(
                quorum.delayMicros(),
                "barrier",
                () -> {
                    if (quorum.reaches(node)) {
                        await(quorum.lastIndex(), () -> done.complete((long) applied));
                    } else {
                        done.completeExceptionally(
                                new MlogException(ErrorCode.NOT_CONTROLLER, "nobody leads"));
                    }
                });
        return done;
    }

    @Override
    public MetadataImage image() {
        return quorum.image(applied);
    }

    @Override
    public Leadership leadership() {
        return new Leadership(
                leadership.leader().map(PeerId::nodeId), leadership.term(), List.of());
    }

    @Override
    public void close() {
        listeners.clear();
    }

    // ---- MetadataQuorum

    @Override
    public PeerId self() {
        return self;
    }

    @Override
    public QuorumLeadership quorumLeadership() {
        return leadership;
    }

    @Override
    public QuorumView view() {
        List<QuorumMember> members = new ArrayList<>();
        for (SimulatedQuorumMember each : quorum.seats()) {
            OptionalLong silent =
                    leadership.leading()
                            ? OptionalLong.of(each == this ? 0 : each.silentMs())
                            : OptionalLong.empty();
            members.add(
                    new QuorumMember(
                            each.self,
                            new HostPort("host-" + each.node, 1),
                            true,
                            OptionalLong.empty(),
                            silent));
        }
        return new QuorumView(leadership, quorum.lastIndex(), true, members);
    }

    @Override
    public CompletableFuture<Void> change(QuorumView present, QuorumChange change) {
        return CompletableFuture.failedFuture(
                new MlogException(ErrorCode.INVALID_REQUEST, "the members here do not change"));
    }

    @Override
    public CompletableFuture<Void> transferLeadership(PeerId to) {
        return CompletableFuture.failedFuture(
                new MlogException(ErrorCode.INVALID_REQUEST, "the leader here moves by faults"));
    }

    @Override
    public void listen(QuorumListener listener) {
        listeners.add(listener);
        QuorumLeadership now = leadership;
        lifetime.execute(() -> listener.leadershipChanged(now));
    }

    @Override
    public Pings pings() {
        return pings;
    }

    @Override
    public long silentMs() {
        return (scheduler.nowMicros() - heardMicros) / 1000;
    }
}
