package io.mlog.inspection;

import io.mlog.core.metadata.image.KeySettings;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.OffsetGap;
import io.mlog.model.TopicPartition;
import io.mlog.records.RecordsCheck;
import io.mlog.services.Services;
import io.mlog.services.keys.KeyService;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.WorkMemory;
import io.mlog.services.records.CommittedReader;
import io.mlog.services.records.LogSummary;
import io.mlog.services.records.OffsetFound;
import io.mlog.services.records.OffsetWanted;
import io.mlog.services.records.PartitionStatus;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The logs that this broker leads, for threads that may wait for the disk. Failures are {@link
 * MlogException}s. No state.
 */
final class LedLogs {
    /** Longer than a fetch or a time lookup waits for a download, whose error names the cause. */
    private static final long PATIENCE_MS = 12_000;

    /** Opening a page must not fill the heap, as one well compressed record could. */
    private static final int MAX_DECOMPRESSED_BYTES = 16 << 20;

    private static final long FETCH_TIMEOUT_MS = 1_000;
    private static final long MEMORY_WAIT_MS = 5_000;

    private final Services services;
    private final LongSupplier patienceMs;

    LedLogs(Services services) {
        this(services, () -> PATIENCE_MS);
    }

    private LedLogs(Services services, LongSupplier patienceMs) {
        this.services = services;
        this.patienceMs = patienceMs;
    }

    /** The same logs, for which no call waits beyond this value of {@link System#nanoTime}. */
    LedLogs until(long endNanos) {
        return new LedLogs(
                services,
                () -> Math.max(0, TimeUnit.NANOSECONDS.toMillis(endNanos - System.nanoTime())));
    }

    TopicImage topic(String name) {
        return services.topics()
                .metadata()
                .topic(name)
                .or(() -> await(services.topics().caughtUp()).topic(name))
                .orElseThrow(() ->
                        new MlogException(
                                ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                                "there is no topic '%s'".formatted(name)));
    }

    /** Empty unless this broker leads the partition. */
    Optional<PartitionStatus> status(TopicPartition name) {
        return services.topics()
                .metadata()
                .topic(name.topic())
                .flatMap(topic -> status(topic, name.partition()));
    }

    Optional<PartitionStatus> status(TopicImage topic, int partition) {
        return leads(topic, partition)
                ? services.records().status(new TopicPartition(topic.name(), partition))
                : Optional.empty();
    }

    Optional<LogSummary> summary(TopicImage topic, int partition) {
        return leads(topic, partition)
                ? services.records().summary(new TopicPartition(topic.name(), partition))
                : Optional.empty();
    }

    void countSent(TopicPartition partition, long bytes) {
        services.records().countSent(partition, bytes);
    }

    List<OffsetGap> gaps(TopicPartition partition) {
        return services.topics().metadata().gaps(partition);
    }

    boolean isReadOnly(String topic) {
        MetadataImage image = services.topics().metadata();
        return image.topic(topic).filter(each -> !image.links().isWritable(each.id())).isPresent();
    }

    /** Whether duplicates can leave offsets without records in the topic. */
    boolean deduplicates(String topic) {
        MetadataImage image = services.topics().metadata();
        return image.topic(topic)
                .filter(each -> KeySettings.of(image, each).deduplicates())
                .isPresent();
    }

    private boolean leads(TopicImage topic, int partition) {
        return partition < topic.partitions().size()
                && topic.partitions().get(partition).leader() == services.broker().brokerId();
    }

    OffsetFound find(TopicPartition partition, OffsetWanted wanted) {
        return await(services.records().findOffset(partition, new OffsetWanted.Stable(wanted)));
    }

    /** Empty if the topic has no key index. */
    Optional<KeyService> keys(TopicImage topic) {
        return KeySettings.of(services.topics().metadata(), topic).index()
                ? Optional.of(services.records().keys())
                : Optional.empty();
    }

    CommittedReader reader(MemoryBudget memory) {
        return reader(memory, MAX_DECOMPRESSED_BYTES, patienceMs);
    }

    /**
     * A reader that opens every batch that a fetch can. Its timeout is short, because other
     * consumers wait for its thread.
     */
    CommittedReader fetchReader(MemoryBudget memory) {
        return reader(memory, RecordsCheck.MAX_DECOMPRESSED_BYTES, () -> FETCH_TIMEOUT_MS);
    }

    private CommittedReader reader(
            MemoryBudget memory, int maxDecompressedBytes, LongSupplier timeoutMs) {
        return new CommittedReader(
                services.records(),
                new WorkMemory(memory, MEMORY_WAIT_MS),
                maxDecompressedBytes,
                timeoutMs);
    }

    private <T> T await(CompletableFuture<T> result) {
        return CommittedReader.await(result, patienceMs.getAsLong());
    }
}
