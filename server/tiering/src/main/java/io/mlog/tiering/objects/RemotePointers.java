package io.mlog.tiering.objects;

import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand.CommitRemote;
import io.mlog.core.metadata.command.MetadataCommand.RemoteChange;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLimits;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.services.runtime.Timer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The remote logs in the newest metadata, and the way to change them. The changes of all partitions
 * are combined into one command at a time. Any thread.
 */
public final class RemotePointers {
    /** Each command makes every broker copy a part of its image, so commands keep this distance. */
    private static final long SPACING_MS = 100;

    private static final int MOST_CHANGES = 2000;

    private final MetadataLog log;
    private final Timer timer;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>(); // guarded by this
    private boolean busy; // guarded by this
    private volatile MetadataImage image = MetadataImage.EMPTY;

    private record Waiting(RemoteChange change, CompletableFuture<Void> done) {}

    public RemotePointers(MetadataLog log, Timer timer) {
        this.log = log;
        this.timer = timer;
    }

    /** Never older than an image that it has returned before. */
    public MetadataImage image() {
        return image;
    }

    public RemoteLog of(TopicIdPartition partition) {
        return image.remote().of(partition);
    }

    /**
     * The entry that keeps what retention removes from a topic, or null. It is at least as new as
     * any metadata that this broker has applied to its replicas.
     */
    public @Nullable KeptTopic keeperOf(TopicId topic) {
        return log.image().kept().retentionOf(topic).orElse(null);
    }

    public synchronized void follow(MetadataImage next) {
        if (next.appliedIndex() >= image.appliedIndex()) {
            image = next;
        }
    }

    /**
     * Completes when {@link #image} shows the outcome. After a failure the change may still be
     * applied.
     */
    public CompletableFuture<Void> commit(RemoteChange change) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        boolean first;
        synchronized (this) {
            if (waiting.size() >= MetadataLimits.PARTITIONS) {
                return CompletableFuture.failedFuture(
                        new MlogException(
                                ErrorCode.REQUEST_TIMED_OUT,
                                "too many changes of remote logs are waiting"));
            }
            waiting.add(new Waiting(change, done));
            first = !busy;
            busy = true;
        }
        if (first) {
            timer.after(0, this::send);
        }
        return done;
    }

    private void send() {
        List<Waiting> next = take();
        if (next.isEmpty()) {
            return;
        }
        var _ =
                log.submit(new CommitRemote(next.stream().map(Waiting::change).toList()))
                        .whenComplete((result, failure) -> {
                            follow(log.image());
                            timer.after(SPACING_MS, this::send);
                            Throwable error =
                                    result instanceof CommandResult.Refused refused
                                            ? refused.toException()
                                            : failure;
                            for (Waiting each : next) {
                                if (error == null) {
                                    each.done.complete(null);
                                } else {
                                    each.done.completeExceptionally(error);
                                }
                            }
                        });
    }

    private synchronized List<Waiting> take() {
        List<Waiting> next = new ArrayList<>();
        while (!waiting.isEmpty() && next.size() < MOST_CHANGES) {
            next.add(waiting.remove());
        }
        busy = !next.isEmpty();
        return next;
    }
}
