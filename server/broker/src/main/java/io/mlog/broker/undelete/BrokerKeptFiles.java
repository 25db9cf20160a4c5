package io.mlog.broker.undelete;

import io.mlog.core.kept.KeptReplica;
import io.mlog.core.kept.ReturnPlan;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.features.FeatureContext;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.services.Feature;
import io.mlog.services.runtime.Workers.OnFailure;
import io.mlog.services.topics.KeptFiles;
import io.mlog.storage.file.DescriptorWait;
import io.mlog.storage.file.FileFailure;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The broker's {@link KeptFiles}: adds the segments of retention entries, and the data that was set
 * aside, to the logs of deleted topics. Any thread.
 */
public final class BrokerKeptFiles implements Feature, KeptFiles {
    private static final int MAX_WAITING = 100;

    private final KeptLogs deleted;
    private final Supplier<MetadataImage> metadata;
    private final KeptRetention keptRetention;
    private final RetentionCopies copies;
    private final SetAsideTopics setAside;
    private final Executor shortReads;

    /** For the work that reads or copies whole logs. */
    private final Executor longReads;

    /**
     * Starts no thread yet.
     *
     * @param deleted the logs of deleted topics. It is called first, because it waits until the
     *     broker has acted on its metadata.
     */
    public BrokerKeptFiles(FeatureContext broker, KeptLogs deleted, KeptRetention keptRetention) {
        this.deleted = deleted;
        this.metadata = broker.log()::image;
        this.keptRetention = keptRetention;
        this.copies = new RetentionCopies(broker, keptRetention);
        this.setAside = new SetAsideTopics(broker.self().brokerId(), broker.directory(), metadata);
        this.shortReads = broker.scans();
        this.longReads = broker.workers().bounded("mlog-undelete", 1, MAX_WAITING, OnFailure.LOG);
    }

    public KeptRetention keptRetention() {
        return keptRetention;
    }

    public SetAsideTopics setAside() {
        return setAside;
    }

    @Override
    public CompletableFuture<List<KeptReplica>> list(Set<TopicId> ids) {
        return list(ids, () -> setAside(ids));
    }

    @Override
    public CompletableFuture<List<KeptReplica>> overview(Set<TopicId> entries) {
        return list(entries, () -> on(shortReads, setAside::overview));
    }

    private CompletableFuture<List<KeptReplica>> list(
            Set<TopicId> ids, Supplier<CompletableFuture<List<KeptReplica>>> setAsideLogs) {
        return deleted.list(ids)
                .thenCompose(found ->
                        ofRetentions(ids)
                                .thenCombine(
                                        setAsideLogs.get(),
                                        (retentions, aside) ->
                                                Stream.of(found, retentions, aside)
                                                        .flatMap(List::stream)
                                                        .toList()));
    }

    @Override
    public CompletableFuture<Set<TopicId>> wouldDrop(Set<TopicId> topics) {
        return on(shortReads, () -> deleted.wouldDrop(topics));
    }

    @Override
    public CompletableFuture<List<KeptReplica>> verify(TopicId id) {
        boolean isDeletion =
                metadata.get().kept().topic(id).map(KeptTopic::cause).orElse(null)
                        instanceof KeptTopic.Deletion;
        return isDeletion ? deleted.verify(id) : list(Set.of(id));
    }

    private CompletableFuture<List<KeptReplica>> ofRetentions(Set<TopicId> ids) {
        Set<TopicId> entries = new HashSet<>(metadata.get().kept().retentions().values());
        entries.retainAll(ids);
        return entries.isEmpty()
                ? CompletableFuture.completedFuture(List.of())
                : on(shortReads, () -> keptRetention.list(entries));
    }

    private CompletableFuture<List<KeptReplica>> setAside(Set<TopicId> ids) {
        MetadataImage image = metadata.get();
        return ids.stream().allMatch(id -> SetAsideTopics.isKnown(image, id))
                ? CompletableFuture.completedFuture(List.of())
                : on(longReads, () -> setAside.list(ids));
    }

    @Override
    public CompletableFuture<Void> copy(TopicId id, List<ReturnPlan.Copy> ranges) {
        return deleted.prepare(id).thenCompose(_ -> run(() -> copies.copy(id, ranges)));
    }

    /** It does not wait for this broker's own copies, so two brokers can copy from each other. */
    @Override
    public CompletableFuture<Chunk> read(TopicIdPartition partition, long offset, int position) {
        return on(shortReads, () -> copies.read(partition, offset, position));
    }

    @Override
    public CompletableFuture<Void> prepare(TopicId id) {
        return deleted.prepare(id)
                .thenCompose(_ -> {
                    MetadataImage image = metadata.get();
                    KeptTopic entry = image.kept().topics().get(id);
                    if (entry != null && entry.cause() instanceof KeptTopic.Retention) {
                        return run(() -> keptRetention.prepare(entry));
                    }
                    return SetAsideTopics.isKnown(image, id)
                            ? CompletableFuture.completedFuture(null)
                            : run(() -> setAside.prepare(id));
                });
    }

    @Override
    public CompletableFuture<Void> discard(TopicId id) {
        return run(() -> setAside.discard(id));
    }

    private CompletableFuture<Void> run(DescriptorWait.Action<IOException> work) {
        return on(
                        longReads,
                        () -> {
                            work.run();
                            return work;
                        })
                .thenAccept(_ -> {});
    }

    private static <T> CompletableFuture<T> on(
            Executor executor, DescriptorWait.Call<T, IOException> work) {
        try {
            return CompletableFuture.supplyAsync(
                    () -> {
                        try {
                            return work.run();
                        } catch (IOException failure) {
                            throw new MlogException(
                                    ErrorCode.STORAGE_ERROR,
                                    "kept records cannot be read or changed: "
                                            + FileFailure.reason(failure));
                        }
                    },
                    executor);
        } catch (RejectedExecutionException full) {
            return CompletableFuture.failedFuture(
                    new MlogException(
                            ErrorCode.REQUEST_TIMED_OUT,
                            "too many requests are waiting for the disk; retry later"));
        }
    }
}
