package io.mlog.cluster.raft;

import io.mlog.cluster.raft.rpc.OverruledException;
import io.mlog.cluster.raft.rpc.PeerAddresses;
import io.mlog.cluster.raft.rpc.RaftPort;
import io.mlog.core.metadata.command.CommandAdmission;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.quorum.MetadataQuorum;
import io.mlog.core.metadata.quorum.Pings;
import io.mlog.core.metadata.quorum.QuorumChange;
import io.mlog.core.metadata.quorum.QuorumLeadership;
import io.mlog.core.metadata.quorum.QuorumListener;
import io.mlog.core.metadata.quorum.QuorumView;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.PeerId;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A metadata log that outlives a full disk. Ratis gives a log up for good at the first write that
 * fails; then this closes it, so that others lead on, and opens it anew once there is space.
 *
 * <table>
 * <caption>States</caption>
 * <tr><th>state</th><th>what callers get</th><th>next</th></tr>
 * <tr><td>open</td><td>what the log gives</td><td>down when it cannot be written, or is
 *     closed</td></tr>
 * <tr><td>down</td><td>what {@link UnwritableMetadataLog} gives</td><td>open when
 *     the reason was a full disk that has space again. Never after another failure: what the disk
 *     holds then is known only to the next start</td></tr>
 * </table>
 *
 * <p>An overruled log is opened again at once if nobody listens yet: a broker that is still
 * starting has not acted on the overruled images. Otherwise it stays down.
 *
 * <p>Apart from that, images go forward only: what a log replays that was opened anew is not told
 * again. A thread of its own, which is there only while the log is down, opens it; any thread
 * calls.
 */
public final class ReopeningMetadataLog implements MetadataLog, MetadataQuorum {
    /** Free space at which the log is opened anew: some segments of it and a snapshot. */
    static final long LEAST_BYTES = 2 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(ReopeningMetadataLog.class);
    private static final long LOOK_EVERY_MS = 500;
    private static final long SAY_EVERY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** One log from its opening to its end. */
    interface MetadataLogInstance extends MetadataLog, MetadataQuorum {
        /** Done, with the reason, once the log cannot be written any more. */
        CompletableFuture<Throwable> unwritable();
    }

    /** Opens the log, each time anew. */
    interface Opening {
        /** Tells each image to {@code images}; fails when the directory cannot be used. */
        MetadataLogInstance open(Consumer<MetadataImage> images) throws IOException;
    }

    private final PeerId self;
    private final Opening opening;
    private final LongSupplier usableBytes;
    private final long lookEveryMs;
    private final Consumer<MetadataImage> images;
    private final List<ForwardingListener> listeners = new CopyOnWriteArrayList<>();
    private boolean closed; // guarded by this
    private volatile CommandAdmission admission = CommandAdmission.ALL;
    private volatile MetadataImage shown = MetadataImage.EMPTY;
    private volatile MetadataLogInstance present; // written with the monitor held

    /**
     * Opens the log.
     *
     * @param usableBytes what is free where the log is
     * @param lookEveryMs how often that is looked at while the log is down
     * @param images told every new image, in order, on the apply thread
     */
    ReopeningMetadataLog(
            PeerId self,
            Opening opening,
            LongSupplier usableBytes,
            long lookEveryMs,
            Consumer<MetadataImage> images)
            throws IOException {
        this.self = self;
        this.opening = opening;
        this.usableBytes = usableBytes;
        this.lookEveryMs = lookEveryMs;
        this.images = images;
        MetadataLogInstance first = opening.open(this::show);
        present = first;
        watch(first);
    }

    /**
     * Starts, as {@link RatisMetadataLog#start}.
     *
     * @param port bound for this node; given back and bound again while the log is down
     */
    public static ReopeningMetadataLog start(
            RaftSettings settings,
            RaftPort port,
            PeerAddresses addresses,
            Consumer<MetadataImage> images,
            Consumer<Throwable> fatal)
            throws IOException {
        AtomicReference<@Nullable RaftPort> bound = new AtomicReference<>(port);
        return new ReopeningMetadataLog(
                settings.self(),
                told -> {
                    RaftPort first = bound.getAndSet(null);
                    return RatisMetadataLog.start(
                            settings,
                            first == null ? RaftPort.bind(port.address()) : first,
                            addresses,
                            told,
                            fatal);
                },
                () -> settings.directory().toFile().getUsableSpace(),
                LOOK_EVERY_MS,
                images);
    }

    @Override
    public CompletableFuture<CommandResult> submit(MetadataCommand command) {
        return ask(instance -> instance.submit(command));
    }

    @Override
    public synchronized void admitBy(CommandAdmission check) {
        admission = check;
        present.admitBy(check);
    }

    @Override
    public CommandAdmission admission() {
        return admission;
    }

    @Override
    public CompletableFuture<Long> barrier() {
        return ask(MetadataLogInstance::barrier);
    }

    @Override
    public MetadataImage image() {
        return shown;
    }

    @Override
    public boolean isApplying() {
        return present.isApplying();
    }

    @Override
    public Leadership leadership() {
        return present.leadership();
    }

    @Override
    public PeerId self() {
        return self;
    }

    @Override
    public QuorumLeadership quorumLeadership() {
        return present.quorumLeadership();
    }

    @Override
    public QuorumView view() {
        return present.view();
    }

    @Override
    public CompletableFuture<Void> change(QuorumView decidedOn, QuorumChange change) {
        return present.change(decidedOn, change);
    }

    @Override
    public CompletableFuture<Void> transferLeadership(PeerId to) {
        return present.transferLeadership(to);
    }

    @Override
    public void listen(QuorumListener listener) {
        ForwardingListener forwarding = new ForwardingListener(listener);
        listeners.add(forwarding);
        forwarding.listenTo(present);
    }

    @Override
    public Pings pings() {
        return present.pings();
    }

    @Override
    public List<String> abstaining() {
        return present.abstaining();
    }

    @Override
    public Optional<String> lostEntries() {
        return present.lostEntries();
    }

    @Override
    public long silentMs() {
        return present.silentMs();
    }

    @Override
    public void close() {
        MetadataLogInstance last;
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            last = present;
            notifyAll();
        }
        last.close();
    }

    /** While the broker starts, a call to an overruled log fails so that it is repeated. */
    private <T> CompletableFuture<T> ask(Function<MetadataLogInstance, CompletableFuture<T>> call) {
        MetadataLogInstance instance = present;
        if (!listeners.isEmpty()) {
            return call.apply(instance);
        }
        CompletableFuture<T> result = call.apply(instance).copy();
        instance.unwritable()
                .thenAccept(cause -> {
                    if (cause instanceof OverruledException) {
                        result.completeExceptionally(replacing());
                    }
                });
        return result;
    }

    private static MlogException replacing() {
        return new MlogException(
                ErrorCode.REQUEST_TIMED_OUT, "the overruled metadata log is being replaced");
    }

    /** Apply thread of the present instance; one ends before the next begins. */
    private void show(MetadataImage image) {
        if (image.appliedIndex() > shown.appliedIndex()) {
            shown = image;
            images.accept(image);
        }
    }

    private void watch(MetadataLogInstance instance) {
        instance.unwritable()
                .thenAccept(cause ->
                        Thread.ofPlatform()
                                .daemon()
                                .name("raft-resume")
                                .start(() -> replace(instance, cause)));
    }

    private void replace(MetadataLogInstance instance, Throwable cause) {
        boolean reopens = cause instanceof OverruledException && listeners.isEmpty();
        MetadataLogInstance down =
                new UnwritableMetadataLog(
                        instance,
                        reopens
                                ? replacing()
                                : new MlogException(
                                        RatisErrors.code(cause), RatisErrors.sentence(cause)));
        synchronized (this) {
            if (closed) {
                return;
            }
            present = down;
        }
        listeners.forEach(listener -> listener.listenTo(down));
        instance.close();
        if (reopens) {
            shown = MetadataImage.EMPTY;
        }
        if (reopens || RatisErrors.isDiskFull(cause)) {
            openOnceThereIsSpace();
        }
    }

    private void openOnceThereIsSpace() {
        long saidNanos = System.nanoTime() - SAY_EVERY_NANOS;
        while (awaitNextLook()) {
            if (usableBytes.getAsLong() < LEAST_BYTES) {
                continue;
            }
            try {
                resume(opening.open(this::show));
                return;
            } catch (IOException e) {
                if (System.nanoTime() - saidNanos >= SAY_EVERY_NANOS) {
                    saidNanos = System.nanoTime();
                    LOG.error("there is enough disk space, but {}", e.getMessage(), e);
                }
            }
        }
    }

    private synchronized boolean awaitNextLook() {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(lookEveryMs);
        try {
            for (long left = lookEveryMs;
                    !closed && left > 0;
                    left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime())) {
                wait(left);
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return false;
        }
        return !closed;
    }

    private void resume(MetadataLogInstance next) {
        boolean resumed;
        synchronized (this) {
            resumed = !closed;
            if (resumed) {
                next.admitBy(admission);
                present = next;
            }
        }
        if (!resumed) {
            next.close();
            return;
        }
        LOG.info("there is enough disk space, and the metadata log has resumed");
        listeners.forEach(listener -> listener.listenTo(next));
        watch(next);
    }

    /** A listener, for whom one instance after the other is one log. Guarded by itself. */
    private static final class ForwardingListener {
        private final QuorumListener to;
        private @Nullable MetadataLogInstance heard;

        ForwardingListener(QuorumListener to) {
            this.to = to;
        }

        synchronized void listenTo(MetadataLogInstance instance) {
            if (instance.equals(heard)) {
                return;
            }
            heard = instance;
            instance.listen(
                    new QuorumListener() {
                        @Override
                        public void leadershipChanged(QuorumLeadership leadership) {
                            tell(instance, () -> to.leadershipChanged(leadership));
                        }

                        @Override
                        public void connectionLost(PeerId peer) {
                            tell(instance, () -> to.connectionLost(peer));
                        }

                        @Override
                        public void removed() {
                            tell(instance, to::removed);
                        }
                    });
        }

        private synchronized void tell(MetadataLogInstance instance, Runnable event) {
            if (instance.equals(heard)) {
                event.run();
            }
        }
    }
}
