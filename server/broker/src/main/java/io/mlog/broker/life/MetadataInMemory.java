package io.mlog.broker.life;

import io.mlog.core.metadata.command.CommandAdmission;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.quorum.MetadataQuorum;
import io.mlog.core.metadata.quorum.QuorumChange;
import io.mlog.core.metadata.quorum.QuorumLeadership;
import io.mlog.core.metadata.quorum.QuorumListener;
import io.mlog.core.metadata.quorum.QuorumMember;
import io.mlog.core.metadata.quorum.QuorumView;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The metadata log as one boot of a node of a {@link ClusterInMemory} has it. Its one thread brings
 * commands to the {@link SharedMetadata} and the newest image back, so nodes learn of a change one
 * after the other, as they do over a network. The members of the quorum are the registered brokers.
 */
final class MetadataInMemory implements MetadataLog, MetadataQuorum, SharedMetadata.Node {
    private static final int MAX_WAITING = 10_000;
    private static final long CLOSE_SECONDS = 5;

    private final PeerId self;
    private final SharedMetadata shared;
    private final Consumer<MetadataImage> images;
    private final Consumer<Throwable> fatal;
    private final ThreadPoolExecutor applying =
            new ThreadPoolExecutor(
                    1,
                    1,
                    0,
                    TimeUnit.SECONDS,
                    new ArrayBlockingQueue<>(MAX_WAITING),
                    Thread.ofPlatform().daemon().name("mlog-metadata").factory());
    private final AtomicBoolean behind = new AtomicBoolean();
    private final List<QuorumListener> listeners = new ArrayList<>(); // guarded by this
    private long toldTerm; // guarded by this
    private volatile MetadataImage image;
    private volatile CommandAdmission admission = CommandAdmission.ALL;

    private MetadataInMemory(
            PeerId self,
            SharedMetadata shared,
            Consumer<MetadataImage> images,
            Consumer<Throwable> fatal) {
        this.self = self;
        this.shared = shared;
        this.images = images;
        this.fatal = fatal;
        this.image = shared.image();
    }

    static MetadataInMemory open(
            PeerId self,
            SharedMetadata shared,
            Consumer<MetadataImage> images,
            Consumer<Throwable> fatal) {
        MetadataInMemory log = new MetadataInMemory(self, shared, images, fatal);
        // A thread inherits from the one that starts it, which must not be another node's.
        log.applying.prestartCoreThread();
        try {
            shared.connect(log);
        } catch (IllegalStateException e) {
            log.close();
            throw e;
        }
        log.changed();
        return log;
    }

    @Override
    public CompletableFuture<CommandResult> submit(MetadataCommand command) {
        return inOrder(() -> {
            CommandResult result = shared.apply(this, command, admission);
            catchUp();
            return result;
        });
    }

    @Override
    public void admitBy(CommandAdmission check) {
        admission = check;
    }

    @Override
    public CommandAdmission admission() {
        return admission;
    }

    @Override
    public CompletableFuture<Long> barrier() {
        return inOrder(this::catchUp);
    }

    /** When too many steps wait for this one to be taken, those catch up. */
    @Override
    public void changed() {
        if (!behind.getAndSet(true)) {
            inOrder(this::catchUp);
        }
    }

    @Override
    public void lost(PeerId other) {
        inOrder(() -> {
            tellLost(other);
            return catchUp();
        });
    }

    private long catchUp() {
        behind.set(false);
        // First, so that a new leader has everything from before its term.
        QuorumLeadership leadership = quorumLeadership();
        MetadataImage newest = shared.image();
        if (newest.appliedIndex() > image.appliedIndex()) {
            image = newest;
            images.accept(newest);
        }
        tell(leadership);
        return newest.appliedIndex();
    }

    private synchronized void tell(QuorumLeadership leadership) {
        if (leadership.term() > toldTerm) {
            toldTerm = leadership.term();
            listeners.forEach(listener -> listener.leadershipChanged(leadership));
        }
    }

    private synchronized void tellLost(PeerId other) {
        listeners.forEach(listener -> listener.connectionLost(other));
    }

    private <T> CompletableFuture<T> inOrder(Supplier<T> step) {
        try {
            return CompletableFuture.supplyAsync(() -> orFatal(step), applying);
        } catch (RejectedExecutionException _) {
            return CompletableFuture.failedFuture(
                    new MlogException(
                            ErrorCode.NOT_READY,
                            applying.isShutdown()
                                    ? "the metadata log is closed"
                                    : "more than %d metadata commands are pending"
                                            .formatted(MAX_WAITING)));
        }
    }

    private <T> T orFatal(Supplier<T> step) {
        try {
            return step.get();
        } catch (RuntimeException bug) {
            fatal.accept(bug);
            throw bug;
        }
    }

    @Override
    public MetadataImage image() {
        return image;
    }

    @Override
    public Leadership leadership() {
        QuorumView view = view();
        return new Leadership(
                view.leadership().leader().map(PeerId::nodeId),
                view.leadership().term(),
                view.voters().stream().map(voter -> voter.id().nodeId()).toList());
    }

    @Override
    public PeerId self() {
        return self;
    }

    @Override
    public QuorumLeadership quorumLeadership() {
        return shared.leadershipFor(this);
    }

    @Override
    public QuorumView view() {
        MetadataImage now = image;
        long index = now.appliedIndex();
        List<QuorumMember> members =
                now.brokers().values().stream().map(broker -> member(broker, index)).toList();
        return new QuorumView(quorumLeadership(), index, true, members);
    }

    private QuorumMember member(BrokerImage broker, long index) {
        PeerId peer = new PeerId(broker.nodeId(), broker.directoryId());
        return new QuorumMember(
                peer,
                broker.raftAddress(),
                true,
                OptionalLong.of(index),
                OptionalLong.of(shared.silentMs(peer)));
    }

    /** A broker that has registered since {@code present} was added by that. */
    @Override
    public CompletableFuture<Void> change(QuorumView present, QuorumChange change) {
        return change instanceof QuorumChange.AddListeners added
                        && added.peers().keySet().stream().allMatch(view()::isVoter)
                ? CompletableFuture.completedFuture(null)
                : refused(
                        "the quorum of an in-memory cluster always consists of its registered brokers");
    }

    @Override
    public CompletableFuture<Void> transferLeadership(PeerId to) {
        return shared.handOver(this, to)
                ? CompletableFuture.completedFuture(null)
                : refused(
                        "%s is not the controller, or %s is offline"
                                .formatted(self.nodeId(), to.nodeId()));
    }

    private static CompletableFuture<Void> refused(String why) {
        return CompletableFuture.failedFuture(new MlogException(ErrorCode.INVALID_REQUEST, why));
    }

    @Override
    public synchronized void listen(QuorumListener listener) {
        listeners.add(listener);
        listener.leadershipChanged(quorumLeadership());
    }

    @Override
    public long silentMs() {
        return 0;
    }

    /** Applies what was accepted; refuses everything later. */
    @Override
    public void close() {
        applying.shutdown();
        try {
            if (!applying.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
                applying.shutdownNow();
            }
        } catch (InterruptedException e) {
            applying.shutdownNow();
            Thread.currentThread().interrupt();
        }
        shared.disconnect(this);
    }
}
