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
 * Makes the hosted partitions follow the metadata: passes the newest image to {@link
 * HostedPartitionDiff} on its own thread, never on the metadata log's, and skips outdated images.
 * It acts only on images that contain this boot of the broker as the latest one.
 *
 * <p>Requests that changed the metadata wait here ({@link #actedOn}) until this broker has acted on
 * their change, so that the next request never finds a topic announced but missing.
 *
 * <p>Logs are created and deleted in short steps ({@link LogBacklog}). A newer image is applied
 * between two steps, so a large change does not delay leader changes.
 */
public final class Reconciler implements AutoCloseable {
    private static final long NOTHING_ACTED = -1;

    private final PartitionViewFactory views;
    private final PartitionStore store;
    private final HostedPartitionDiff changes;
    private final Consumer<MetadataImage> acted;
    private final Executor executor;
    private final Consumer<Throwable> fatal;
    private final CompletableFuture<List<TopicIdPartition>> suspects = new CompletableFuture<>();
    private final List<Waiting> waiting = new ArrayList<>(); // guarded by this
    private @Nullable MetadataImage newest; // guarded by this
    private boolean busy; // guarded by this: a turn is running or about to run
    private boolean closed; // guarded by this
    private boolean opensAgain; // guarded by this
    private long actedIndex = NOTHING_ACTED; // owned by the serial executor

    /**
     * Waits for the image at {@code index}, and for the logs of the commands from {@code first}.
     */
    private record Waiting(long first, long index, CompletableFuture<MetadataImage> done) {}

    /**
     * Waits for the first image.
     *
     * @param self this boot of the broker
     * @param reports called after each image, to report the logs of leaderless partitions
     * @param acted called with each image after the broker has acted on it, and again after each
     *     later step that creates its logs, on the reconciler's thread
     * @param executor serial executor, whose thread may block on the disk
     * @param fatal called with an internal error; the broker then stops
     */
    public Reconciler(
            IsrMember self,
            HostedPartitions hosted,
            PartitionStore store,
            LogReports reports,
            Consumer<MetadataImage> acted,
            Executor executor,
            Consumer<Throwable> fatal) {
        this.views = new PartitionViewFactory(self);
        this.store = store;
        this.changes = new HostedPartitionDiff(self.brokerId(), hosted, store, views, reports);
        this.acted = acted;
        this.executor = executor;
        this.fatal = fatal;
    }

    /** Takes a newer image; the metadata log's thread calls this in order. Does not block. */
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

    /**
     * Tries again to open replicas that could not be opened, though the metadata did not change.
     */
    public void openAgain() {
        synchronized (this) {
            opensAgain = true;
        }
        wake();
    }

    /**
     * Completes, with the image, once this broker has acted on the command at {@code index}. The
     * logs of an earlier large change may still be missing.
     */
    public CompletableFuture<MetadataImage> actedOn(long index) {
        return actedOn(index, true);
    }

    /**
     * The same; without {@code withLogs}, the command's own logs may be missing too if they are
     * many.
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
        executor.execute(this::turn);
    }

    private void turn() {
        try {
            for (MetadataImage next = next(); next != null; next = next()) {
                if (isClosed()) {
                    changes.finishDeletions();
                } else {
                    act(next);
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

    /** The next image to act on, or with which to complete waiting requests; null ends the turn. */
    private synchronized @Nullable MetadataImage next() {
        MetadataImage image = newest;
        boolean due =
                image != null && (opensAgain || image.appliedIndex() > actedIndex || isDue(image));
        if ((!closed && due) || !changes.backlog().isEmpty()) {
            return image;
        }
        busy = false;
        return null;
    }

    private void act(MetadataImage image) {
        boolean retries = takeOpensAgain();
        boolean starting = actedIndex == NOTHING_ACTED;
        if (starting) {
            recover(image);
        }
        if (image.appliedIndex() > actedIndex) {
            changes.act(image);
            // The recovered logs belong to this image, so all are hosted before the next one.
            while (starting && !changes.backlog().isEmpty()) {
                changes.proceed();
            }
            acted.accept(image);
        } else {
            changes.followDefaults(image);
            if (retries) {
                changes.openAgain();
            }
        }
        actedIndex = image.appliedIndex();
        complete(image);
    }

    private synchronized boolean takeOpensAgain() {
        boolean wanted = opensAgain;
        opensAgain = false;
        return wanted;
    }

    private void proceed(MetadataImage image) {
        if (!changes.backlog().isEmpty()) {
            changes.proceed();
            acted.accept(image);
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
     * Ends the work after the present step and the pending deletions; to wait for that, close the
     * executor and wait for its end. Waiting requests are refused.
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
