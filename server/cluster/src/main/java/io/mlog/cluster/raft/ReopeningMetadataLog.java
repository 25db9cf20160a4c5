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
 * A metadata log that recovers from a full disk. Ratis abandons a log permanently at the first
 * failed write. This class then closes the log, so that another node can lead, and reopens it when
 * there is free space.
 *
 * <table>
 * <caption>States</caption>
 * <tr><th>state</th><th>calls go to</th><th>next state</th></tr>
 * <tr><td>open</td><td>the log</td><td>down when the log cannot be written, or is closed</td></tr>
 * <tr><td>down</td><td>{@link UnwritableMetadataLog}</td><td>open when the cause was a full disk
 *     that has space again. Never after any other failure, because only the next broker start can
 *     determine what is on the disk</td></tr>
 * </table>
 *
 * <p>A log is overruled if the leader's log contradicts its committed entries. An overruled log is
 * reopened immediately if no listener is registered yet, because a broker that is still starting
 * has not acted on the overruled images. Otherwise the log stays down.
 *
 * <p>Apart from that case, images only move forward: the images that a reopened log replays are not
 * published again. A dedicated thread, which exists only while the log is down, reopens the log.
 * Thread-safe.
 */
public final class ReopeningMetadataLog implements MetadataLog, MetadataQuorum {
    /** The free space required to reopen the log: enough for a few segments and a snapshot. */
    static final long LEAST_BYTES = 2 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(ReopeningMetadataLog.class);
    private static final long CHECK_INTERVAL_MS = 500;
    private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** One instance of the log, from its opening until it fails or is closed. */
    interface MetadataLogInstance extends MetadataLog, MetadataQuorum {
        /** Completes with the cause when the log can no longer be written. */
        CompletableFuture<Throwable> unwritable();
    }

    /** Opens a new instance of the log on each call. */
    interface Opening {
        /** Publishes each image to {@code images}. Fails if the directory cannot be used. */
        MetadataLogInstance open(Consumer<MetadataImage> images) throws IOException;
    }

    private final PeerId self;
    private final Opening opening;
    private final LongSupplier usableBytes;
    private final long checkIntervalMs;
    private final Consumer<MetadataImage> images;
    private final List<ForwardingListener> listeners = new CopyOnWriteArrayList<>();
    private boolean closed; // guarded by this
    private volatile CommandAdmission admission = CommandAdmission.ALL;
    private volatile MetadataImage published = MetadataImage.EMPTY;
    private volatile MetadataLogInstance current; // written with the monitor held

    /**
     * Opens the log.
     *
     * @param usableBytes the free space on the log's disk
     * @param checkIntervalMs how often the free space is checked while the log is down
     * @param images receives every new image, in order, on the apply thread
     */
    ReopeningMetadataLog(
            PeerId self,
            Opening opening,
            LongSupplier usableBytes,
            long checkIntervalMs,
            Consumer<MetadataImage> images)
            throws IOException {
        this.self = self;
        this.opening = opening;
        this.usableBytes = usableBytes;
        this.checkIntervalMs = checkIntervalMs;
        this.images = images;
        MetadataLogInstance first = opening.open(this::publish);
        current = first;
        watch(first);
    }

    /**
     * Starts the log like {@link RatisMetadataLog#start}.
     *
     * @param port the bound port of this node; released when the log goes down, and bound again to
     *     reopen it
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
                imageListener -> {
                    RaftPort first = bound.getAndSet(null);
                    return RatisMetadataLog.start(
                            settings,
                            first == null ? RaftPort.bind(port.address()) : first,
                            addresses,
                            imageListener,
                            fatal);
                },
                () -> settings.directory().toFile().getUsableSpace(),
                CHECK_INTERVAL_MS,
                images);
    }

    @Override
    public CompletableFuture<CommandResult> submit(MetadataCommand command) {
        return callCurrent(instance -> instance.submit(command));
    }

    @Override
    public synchronized void admitBy(CommandAdmission check) {
        admission = check;
        current.admitBy(check);
    }

    @Override
    public CommandAdmission admission() {
        return admission;
    }

    @Override
    public CompletableFuture<Long> barrier() {
        return callCurrent(MetadataLogInstance::barrier);
    }

    @Override
    public MetadataImage image() {
        return published;
    }

    @Override
    public boolean isApplying() {
        return current.isApplying();
    }

    @Override
    public Leadership leadership() {
        return current.leadership();
    }

    @Override
    public PeerId self() {
        return self;
    }

    @Override
    public QuorumLeadership quorumLeadership() {
        return current.quorumLeadership();
    }

    @Override
    public QuorumView view() {
        return current.view();
    }

    @Override
    public CompletableFuture<Void> change(QuorumView decidedOn, QuorumChange change) {
        return current.change(decidedOn, change);
    }

    @Override
    public CompletableFuture<Void> transferLeadership(PeerId to) {
        return current.transferLeadership(to);
    }

    @Override
    public void listen(QuorumListener listener) {
        ForwardingListener forwarding = new ForwardingListener(listener);
        listeners.add(forwarding);
        forwarding.listenTo(current);
    }

    @Override
    public Pings pings() {
        return current.pings();
    }

    @Override
    public List<String> abstaining() {
        return current.abstaining();
    }

    @Override
    public Optional<String> lostEntries() {
        return current.lostEntries();
    }

    @Override
    public long silentMs() {
        return current.silentMs();
    }

    @Override
    public void callController() {
        current.callController();
    }

    @Override
    public void close() {
        MetadataLogInstance last;
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            last = current;
            notifyAll();
        }
        last.close();
    }

    /** While the broker starts, a call to an overruled log fails so that it is repeated. */
    private <T> CompletableFuture<T> callCurrent(
            Function<MetadataLogInstance, CompletableFuture<T>> call) {
        MetadataLogInstance instance = current;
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

    /**
     * Runs on the current instance's apply thread, which ends before that of the next instance
     * starts.
     */
    private void publish(MetadataImage image) {
        if (image.appliedIndex() > published.appliedIndex()) {
            published = image;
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
            current = down;
        }
        listeners.forEach(listener -> listener.listenTo(down));
        instance.close();
        if (reopens) {
            published = MetadataImage.EMPTY;
        }
        if (reopens || RatisErrors.isDiskFull(cause)) {
            openOnceThereIsSpace();
        }
    }

    private void openOnceThereIsSpace() {
        long lastLoggedNanos = System.nanoTime() - LOG_INTERVAL_NANOS;
        while (awaitNextCheck()) {
            if (usableBytes.getAsLong() < LEAST_BYTES) {
                continue;
            }
            try {
                resume(opening.open(this::publish));
                return;
            } catch (IOException e) {
                if (System.nanoTime() - lastLoggedNanos >= LOG_INTERVAL_NANOS) {
                    lastLoggedNanos = System.nanoTime();
                    LOG.error("there is enough disk space, but {}", e.getMessage(), e);
                }
            }
        }
    }

    private synchronized boolean awaitNextCheck() {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(checkIntervalMs);
        try {
            for (long left = checkIntervalMs;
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
                current = next;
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

    /** Presents successive instances to a listener as one log. Guarded by its own monitor. */
    private static final class ForwardingListener {
        private final QuorumListener delegate;
        private @Nullable MetadataLogInstance source;

        ForwardingListener(QuorumListener delegate) {
            this.delegate = delegate;
        }

        synchronized void listenTo(MetadataLogInstance instance) {
            if (instance.equals(source)) {
                return;
            }
            source = instance;
            instance.listen(
                    new QuorumListener() {
                        @Override
                        public void leadershipChanged(QuorumLeadership leadership) {
                            forward(instance, () -> delegate.leadershipChanged(leadership));
                        }

                        @Override
                        public void connectionLost(PeerId peer) {
                            forward(instance, () -> delegate.connectionLost(peer));
                        }

                        @Override
                        public void removed() {
                            forward(instance, delegate::removed);
                        }
                    });
        }

        private synchronized void forward(MetadataLogInstance instance, Runnable event) {
            if (instance.equals(source)) {
                event.run();
            }
        }
    }
}
