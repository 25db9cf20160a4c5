package io.mlog.broker.topics;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.replication.IsrMember;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicIdPartition;
import io.mlog.partitions.HostedPartitions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the hosted partitions consistent with the metadata. It passes the newest image to {@link
 * HostedPartitionDiff} on its own thread, never on the metadata log's thread, and skips outdated
 * images. It applies only images in which this incarnation of the broker is the latest registered
 * one.
 *
 * <p>A request that changed the metadata waits in {@link #actedOn} until this broker has applied
 * the change, so that the next request never finds a topic that is announced but missing.
 *
 * <p>Logs are created and deleted in short steps ({@link LogBacklog}). A newer image is applied
 * between two steps, so a large change does not delay leader changes.
 */
public final class Reconciler implements AutoCloseable {
    private static final long NOTHING_APPLIED = -1;

    private final PartitionViewFactory views;
    private final PartitionStore store;
    private final HostedPartitionDiff changes;
    private final Consumer<MetadataImage> onApplied;
    private final Executor executor;
    private final Consumer<Throwable> fatal;
    private final CompletableFuture<List<TopicIdPartition>> suspects = new CompletableFuture<>();
    private final List<Waiting> waiting = new ArrayList<>(); // guarded by this
    private @Nullable MetadataImage newest; // guarded by this
    private boolean busy; // guarded by this: reconcile() is running or scheduled
    private boolean closed; // guarded by this
    private boolean retryRequested; // guarded by this
    private long reconciledIndex = NOTHING_APPLIED; // owned by the serial executor

    /**
     * A request that waits for the image at {@code index}, and for the logs of the commands from
     * {@code first} to {@code index}.
     */
    private record Waiting(long first, long index, CompletableFuture<MetadataImage> done) {}

    /**
     * Creates a reconciler, which is idle until the first image is published.
     *
     * @param self this incarnation of the broker
     * @param reports called after each image, to report the logs of leaderless partitions
     * @param onApplied called on the reconciler's thread with each image after the broker has
     *     applied it, and again after each later step that creates its logs
     * @param executor serial executor, whose thread may block on the disk
     * @param fatal called with an internal error; the broker then stops
     */
    public Reconciler(
            IsrMember self,
            HostedPartitions hosted,
            PartitionStore store,
            LogReports reports,
            Consumer<MetadataImage> onApplied,
            Executor executor,
            Consumer<Throwable> fatal) {
        this.views = new PartitionViewFactory(self);
        this.store = store;
        this.changes = new HostedPartitionDiff(self.brokerId(), hosted, store, views, reports);
        this.onApplied = onApplied;
        this.executor = executor;
        this.fatal = fatal;
    }

    /** Accepts a newer image. The metadata log's thread calls this in log order. Does not block. */
    public void published(MetadataImage image) {
        synchronized (this) {
            if (!views.mayActOn(image)
                    || (newest != null && image.appliedIndex() <= newest.appliedIndex())) {
                return;
            }
            newest = image;
        }
        wake();
    }

    /** Retries opening the replicas that failed to open, even if the metadata has not changed. */
    public void openAgain() {
        synchronized (this) {
            retryRequested = true;
        }
        wake();
    }

    /**
     * Completes with the image once this broker has applied the command at {@code index}. The logs
     * of an earlier large change may still be missing.
     */
    public CompletableFuture<MetadataImage> actedOn(long index) {
        return actedOn(index, true);
    }

    /**
     * Like {@link #actedOn(long)}. If {@code withLogs} is false, the command's own logs may also
     * still be missing when there are many.
     */
    public CompletableFuture<MetadataImage> actedOn(long index, boolean withLogs) {
        return await(withLogs ? index : Long.MAX_VALUE, index);
    }

    /** Completes once the logs of all commands up to {@code index} are created, kept or deleted. */
    public CompletableFuture<MetadataImage> actedOnAll(long index) {
        return await(0, index);
    }

    private CompletableFuture<MetadataImage> await(long first, long index) {
        CompletableFuture<MetadataImage> done = new CompletableFuture<>();
        synchronized (this) {
            if (closed) {
                return CompletableFuture.failedFuture(stopping(index));
            }
            waiting.add(new Waiting(first, index, done));
        }
        wake();
        return done;
    }

    /**
     * Completes, when the data directory is recovered, with the replicas that must not count as in
     * sync: they have fewer records than were acknowledged before the restart.
     */
    public CompletableFuture<List<TopicIdPartition>> suspects() {
        return suspects.copy();
    }

    private void wake() {
        synchronized (this) {
            if (busy || closed) {
                return;
            }
            busy = true;
        }
        executor.execute(this::reconcile);
    }

    private void reconcile() {
        try {
            for (MetadataImage next = next(); next != null; next = next()) {
                if (isClosed()) {
                    changes.finishDeletions();
                } else {
                    apply(next);
                    proceed(next);
                }
            }
        } catch (RuntimeException | Error bug) {
            fatal.accept(bug);
        }
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    /**
     * Returns the next image to apply, or with which to complete waiting requests. Returns null
     * when no work remains, which ends {@link #reconcile}.
     */
    private synchronized @Nullable MetadataImage next() {
        MetadataImage image = newest;
        boolean due =
                image != null
                        && (retryRequested
                                || image.appliedIndex() > reconciledIndex
                                || isDue(image));
        if ((!closed && due) || !changes.backlog().isEmpty()) {
            return image;
        }
        busy = false;
        return null;
    }

    private void apply(MetadataImage image) {
        boolean retries = takeRetryRequest();
        boolean starting = reconciledIndex == NOTHING_APPLIED;
        if (starting) {
            recover(image);
        }
        if (image.appliedIndex() > reconciledIndex) {
            changes.apply(image);
            // The recovered logs belong to this image, so all are hosted before the next one.
            while (starting && !changes.backlog().isEmpty()) {
                changes.proceed();
            }
            onApplied.accept(image);
        } else {
            changes.followDefaults(image);
            if (retries) {
                changes.openAgain();
            }
        }
        reconciledIndex = image.appliedIndex();
        complete(image);
    }

    private synchronized boolean takeRetryRequest() {
        boolean requested = retryRequested;
        retryRequested = false;
        return requested;
    }

    private void proceed(MetadataImage image) {
        if (!changes.backlog().isEmpty()) {
            changes.proceed();
            onApplied.accept(image);
            complete(image);
        }
    }

    private boolean isDue(MetadataImage image) {
        return waiting.stream().anyMatch(each -> isDue(each, image));
    }

    private boolean isDue(Waiting request, MetadataImage image) {
        return request.index <= image.appliedIndex()
                && !changes.backlog().hasWorkOf(request.first, request.index);
    }

    private void complete(MetadataImage image) {
        List<Waiting> due;
        synchronized (this) {
            due = waiting.stream().filter(each -> isDue(each, image)).toList();
            waiting.removeAll(due);
        }
        due.forEach(each -> each.done.complete(image));
    }

    private void recover(MetadataImage image) {
        try {
            suspects.complete(store.recover(image));
        } catch (IOException failure) {
            throw new UncheckedIOException("the data directory cannot be read", failure);
        }
    }

    private static MlogException stopping(long index) {
        return new MlogException(
                ErrorCode.NOT_READY,
                "this broker is stopping and will not apply metadata index %d; try another broker"
                        .formatted(index));
    }

    /**
     * Stops after the current step and the pending deletions. To wait for that, shut down the
     * executor and await its termination. Waiting requests fail with {@code NOT_READY}.
     */
    @Override
    public void close() {
        List<Waiting> left;
        synchronized (this) {
            closed = true;
            left = List.copyOf(waiting);
            waiting.clear();
        }
        left.forEach(each -> each.done.completeExceptionally(stopping(each.index)));
        suspects.cancel(false);
    }
}
