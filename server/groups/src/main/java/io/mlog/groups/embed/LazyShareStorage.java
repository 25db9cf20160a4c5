package io.mlog.groups.embed;

import io.mlog.services.runtime.Workers;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.share.persister.Persister;
import org.apache.kafka.server.util.PartitionMetadataClient;
import org.jspecify.annotations.Nullable;

/**
 * Starts the parts of a {@link ShareStorage} on their first use. That may block, so it happens on a
 * thread of its own: the callers are threads that serve all other groups too. Any thread.
 */
public final class LazyShareStorage implements PartitionMetadataClient {
    private final Workers workers;
    private final Part<Persister> persister;
    private final Part<PartitionMetadataClient> endOffsets;

    /** Starts nothing yet. */
    public LazyShareStorage(ShareStorage shares, Workers workers) {
        this.workers = workers;
        persister = new Part<>(shares::persister);
        endOffsets = new Part<>(shares::endOffsets);
    }

    public CompletableFuture<Persister> persister() {
        return persister.started();
    }

    /**
     * Has a future for every partition and never throws: otherwise the coordinator would never
     * complete its response.
     */
    @Override
    public Map<TopicPartition, CompletableFuture<OffsetResponse>> listLatestOffsets(
            Set<TopicPartition> partitions) {
        CompletableFuture<Map<TopicPartition, CompletableFuture<OffsetResponse>>> listed =
                endOffsets.started().thenApply(client -> client.listLatestOffsets(partitions));
        Map<TopicPartition, CompletableFuture<OffsetResponse>> offsets = new HashMap<>();
        for (TopicPartition partition : partitions) {
            offsets.put(
                    partition,
                    listed.thenCompose(all -> all.getOrDefault(partition, unavailable())));
        }
        return offsets;
    }

    private static CompletableFuture<OffsetResponse> unavailable() {
        return CompletableFuture.completedFuture(
                new OffsetResponse(-1, Errors.LEADER_NOT_AVAILABLE));
    }

    /** The broker owns the storage and closes it. */
    @Override
    public void close() {}

    /** A part whose start has failed is started again by the next use. */
    private final class Part<T> {
        private final Supplier<T> start;
        private @Nullable CompletableFuture<T> started; // guarded by this

        Part(Supplier<T> start) {
            this.start = start;
        }

        synchronized CompletableFuture<T> started() {
            if (started == null || started.isCompletedExceptionally()) {
                started =
                        CompletableFuture.supplyAsync(
                                start, task -> workers.start("share-start", task));
            }
            return started;
        }
    }
}
