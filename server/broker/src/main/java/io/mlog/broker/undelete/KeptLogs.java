package io.mlog.broker.undelete;

import io.mlog.broker.topics.Reconciler;
import io.mlog.core.kept.KeptReplica;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.features.FeatureContext;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.Partition;
import io.mlog.services.Feature;
import io.mlog.services.runtime.Workers.OnFailure;
import io.mlog.storage.file.FileFailure;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;

/**
 * Serves this broker's kept logs to undeletions, on a thread that exists only while it has work.
 */
public final class KeptLogs implements Feature {
    private static final int MAX_WAITING = 1000;
    private static final long MEASURE_MS = 30_000;

    private final MetadataLog log;
    private final Reconciler reconciler;
    private final ExecutorService thread;
    private final DeletedLogs deleted;
    private final KeptSpace space;
    private final HostedPartitions hosted;

    private interface Work<T> {
        T run(MetadataImage image) throws IOException;
    }

    public KeptLogs(FeatureContext broker, Reconciler reconciler) {
        this.log = broker.log();
        this.reconciler = reconciler;
        this.hosted = broker.hosted();
        this.thread = broker.workers().bounded("mlog-kept", 1, MAX_WAITING, OnFailure.LOG);
        this.deleted = new DeletedLogs(broker.directory(), broker.self().brokerId());
        this.space = KeptSpace.of(broker.directory(), log::image);
        broker.timer().every(broker.workers().roundMs(MEASURE_MS), this::measure);
    }

    /** {@link BrokerKeptFiles} offers these logs together with the other kinds. */
    @Override
    public List<Object> services() {
        return List.of();
    }

    private void measure() {
        try {
            if (space.isWorthMeasuring()) {
                thread.execute(space::measure);
            }
        } catch (RejectedExecutionException _) {
            // The next round measures.
        }
    }

    public CompletableFuture<List<KeptReplica>> list(Set<TopicId> ids) {
        return whenCurrent(image -> {
            space.dropIfShort(); // The list must not show files that are about to go.
            return deleted.list(image, ids);
        });
    }

    /** See {@link io.mlog.services.topics.KeptFiles#wouldDrop}. Blocks. */
    Set<TopicId> wouldDrop(Set<TopicId> topics) throws IOException {
        if (!space.isShort()) {
            return Set.of();
        }
        Map<TopicId, Long> sizes = new HashMap<>();
        for (Partition each : hosted.all()) {
            if (topics.contains(each.topicId())) {
                sizes.merge(each.topicId(), each.log().sizeBytes(), Long::sum);
            }
        }
        return space.wouldDrop(sizes);
    }

    public CompletableFuture<List<KeptReplica>> verify(TopicId id) {
        return whenCurrent(image -> deleted.verify(image, id));
    }

    public CompletableFuture<Void> prepare(TopicId id) {
        return whenCurrent(
                        image -> {
                            space.spare(id);
                            deleted.prepare(image, id);
                            return id;
                        })
                .thenAccept(_ -> {});
    }

    /** A broker that has not acted on a deletion yet would report that it has no log. */
    private <T> CompletableFuture<T> whenCurrent(Work<T> work) {
        return log.barrier()
                .thenCompose(reconciler::actedOnAll)
                .thenApplyAsync(
                        image -> {
                            try {
                                return work.run(image);
                            } catch (IOException failure) {
                                throw new MlogException(
                                        ErrorCode.STORAGE_ERROR,
                                        "kept data cannot be used: " + FileFailure.reason(failure));
                            }
                        },
                        thread);
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
