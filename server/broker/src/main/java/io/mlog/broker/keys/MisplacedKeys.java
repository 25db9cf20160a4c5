package io.mlog.broker.keys;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.features.client.BrokerClient;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.CountMisplacedKeys;
import io.mlog.protocol.CountMisplacedKeys.Count;
import io.mlog.rpc.KeyPlacementService;
import io.mlog.services.Feature;
import io.mlog.services.topics.TopicService;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out from the leaders whether a topic has misplaced records, and remembers if it has none.
 *
 * <p>Leaders reject misplaced records while {@code key.partitioner} is set. A topic without such
 * records therefore stays so until its configs change, and its lookups need no other broker. A link
 * bypasses that check, so the result for a linked topic expires. Any thread; does not block.
 */
public final class MisplacedKeys implements Feature, KeyPlacementService {
    private static final long LINKED_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int TIMEOUT_MS = 3_000;

    private final int self;
    private final TopicService topics;
    private final Function<TopicPartition, CompletableFuture<Long>> localCounts;
    private final BrokerClient client;
    private final LongSupplier nanoTime;

    /** Concurrent lookups share a check, so there is at most one for each topic. */
    private final Map<TopicId, Check> checks = new ConcurrentHashMap<>();

    private record Check(
            TopicImage topic, boolean linked, long begunNanos, CompletableFuture<Void> result) {
        /** Equal configs could hide a change that was reverted, such as before a snapshot. */
        @SuppressWarnings("ReferenceEquality") // An image keeps the map while no config changes.
        boolean appliesTo(MetadataImage image) {
            return linked == isLinked(image, topic)
                    && image.topic(topic.name())
                            .filter(now ->
                                    now.id().equals(topic.id()) && now.configs() == topic.configs())
                            .isPresent();
        }
    }

    /**
     * Sends no request before the first lookup.
     *
     * @param localCounts counts the misplaced records of a partition that this broker leads
     */
    public MisplacedKeys(
            int self,
            TopicService topics,
            Function<TopicPartition, CompletableFuture<Long>> localCounts,
            BrokerClient client,
            LongSupplier nanoTime) {
        this.self = self;
        this.topics = topics;
        this.localCounts = localCounts;
        this.client = client;
        this.nanoTime = nanoTime;
    }

    @Override
    public CompletableFuture<Void> requirePlaced(TopicImage topic) {
        MetadataImage image = topics.metadata();
        Check known = checks.get(topic.id());
        if (known != null && isValid(known, image)) {
            return known.result;
        }
        var check =
                new Check(
                        topic,
                        isLinked(image, topic),
                        nanoTime.getAsLong(),
                        new CompletableFuture<>());
        checks.put(topic.id(), check);
        var _ =
                countEverywhere(image, topic)
                        .whenComplete((counts, failure) -> finish(check, counts, failure));
        return check.result;
    }

    /** As {@link #requirePlaced}, before a condition. A single partition has every key. */
    public CompletableFuture<Void> requirePlacedForCondition(String topic) {
        return topics.metadata()
                .topic(topic)
                .filter(found -> found.partitions().size() > 1)
                .map(this::requirePlaced)
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    private boolean isValid(Check check, MetadataImage image) {
        return check.appliesTo(image)
                && !check.result.isCompletedExceptionally()
                && !(check.linked
                        && check.result.isDone()
                        && nanoTime.getAsLong() - check.begunNanos > LINKED_NANOS);
    }

    private static boolean isLinked(MetadataImage image, TopicImage topic) {
        return !image.links().isWritable(topic.id());
    }

    private CompletableFuture<List<Count>> countEverywhere(MetadataImage image, TopicImage topic) {
        List<CompletableFuture<CountMisplacedKeys.Response>> responses =
                topic.partitions().stream()
                        .map(PartitionImage::leader)
                        .distinct()
                        .flatMap(leader -> Stream.ofNullable(image.brokers().get(leader)))
                        .map(leader -> countAt(leader, topic.name()))
                        .toList();
        return all(responses)
                .thenApply(
                        all -> all.stream().flatMap(each -> each.partitions().stream()).toList());
    }

    private CompletableFuture<CountMisplacedKeys.Response> countAt(
            BrokerImage leader, String topic) {
        return leader.id() == self
                ? countLed(topics.metadata(), topic)
                : client.call(
                        leader.rpcAddress(), new CountMisplacedKeys.Request(topic), TIMEOUT_MS);
    }

    private static void finish(Check check, List<Count> counts, @Nullable Throwable failure) {
        TopicImage topic = check.topic;
        if (failure != null) {
            check.result.completeExceptionally(
                    unknown(topic, String.valueOf(MlogException.causeOf(failure).getMessage())));
            return;
        }
        long misplaced = counts.stream().mapToLong(Count::records).sum();
        if (misplaced > 0) {
            check.result.completeExceptionally(
                    new MlogException(
                            ErrorCode.MISPLACED_KEYS,
                            "topic %s has %s outside the partition of the key, so a key can be in several partitions: name the partition to read, or copy the records to a new topic; see 'mlog why topic %1$s'"
                                    .formatted(topic.name(), Plural.of(misplaced, "record"))));
        } else if (counts.stream().map(Count::partition).distinct().count()
                < topic.partitions().size()) {
            check.result.completeExceptionally(unknown(topic, "a partition has no leader"));
        } else {
            check.result.complete(null);
        }
    }

    /** The cause's code would be misleading: NOT_LEADER concerns another partition. */
    private static MlogException unknown(TopicImage topic, String cause) {
        return new MlogException(
                ErrorCode.OFFSET_NOT_AVAILABLE,
                "it is not known yet whether every key of topic %s is in its partition (%s): retry, or name the partition to read"
                        .formatted(topic.name(), cause));
    }

    /** With outdated metadata, this broker could still accept a misplaced record afterwards. */
    @Override
    public CompletableFuture<CountMisplacedKeys.Response> countMisplaced(String topic) {
        return topics.caughtUp().thenCompose(image -> countLed(image, topic));
    }

    private CompletableFuture<CountMisplacedKeys.Response> countLed(
            MetadataImage image, String topic) {
        List<CompletableFuture<Count>> counts =
                image.topic(topic).stream()
                        .flatMap(found -> found.partitions().stream())
                        .filter(partition -> partition.leader() == self)
                        .map(partition ->
                                localCounts
                                        .apply(new TopicPartition(topic, partition.partition()))
                                        .thenApply(
                                                count -> new Count(partition.partition(), count)))
                        .toList();
        return all(counts).thenApply(CountMisplacedKeys.Response::new);
    }

    private static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> futures.stream().map(CompletableFuture::join).toList());
    }

    @Override
    public void published(MetadataImage image) {
        checks.values().removeIf(check -> !check.appliesTo(image));
    }
}
