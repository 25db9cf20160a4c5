package io.mlog.shares.state;

import io.mlog.services.runtime.Retry;
import io.mlog.services.runtime.Timer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.share.persister.DeleteShareGroupStateParameters;
import org.apache.kafka.server.share.persister.DeleteShareGroupStateResult;
import org.apache.kafka.server.share.persister.GroupTopicPartitionData;
import org.apache.kafka.server.share.persister.InitializeShareGroupStateParameters;
import org.apache.kafka.server.share.persister.InitializeShareGroupStateResult;
import org.apache.kafka.server.share.persister.NoOpStatePersister;
import org.apache.kafka.server.share.persister.PartitionErrorData;
import org.apache.kafka.server.share.persister.PartitionFactory;
import org.apache.kafka.server.share.persister.PartitionIdData;
import org.apache.kafka.server.share.persister.PartitionInfoData;
import org.apache.kafka.server.share.persister.PartitionStateData;
import org.apache.kafka.server.share.persister.PartitionStateSummaryData;
import org.apache.kafka.server.share.persister.ReadShareGroupStateSummaryParameters;
import org.apache.kafka.server.share.persister.ReadShareGroupStateSummaryResult;
import org.apache.kafka.server.share.persister.TopicData;

/**
 * The stored state as the group coordinator uses it: it initializes, summarizes and deletes, and
 * leaves reading and writing to the leaders. A request is retried for some seconds. Any thread.
 */
public final class GroupPersister extends NoOpStatePersister {
    private static final long RETRY_MS = 5_000;

    /** The coordinator reports a topic as unknown until its metadata has caught up. */
    private static final long UNKNOWN_TOPIC_RETRY_MS = 1_000;

    private static final Retry BACKOFF = new Retry(10, 200);

    /** Partitions of one call that are requested at a time, which bounds its memory. */
    private static final int PARALLEL = 64;

    private final StateClient client;
    private final Timer timer;

    public GroupPersister(StateClient client, Timer timer) {
        this.client = client;
        this.timer = timer;
    }

    @Override
    public CompletableFuture<InitializeShareGroupStateResult> initializeState(
            InitializeShareGroupStateParameters request) {
        Map<StateKey, Integer> epochs = new ConcurrentHashMap<>();
        return forEach(
                        request.groupTopicPartitionData(),
                        (key, wanted) ->
                                epochOf(key, wanted, epochs)
                                        .thenCompose(epoch ->
                                                client.initialize(key, epoch, wanted.startOffset()))
                                        .thenApply(_ -> succeeded(key)),
                        GroupPersister::failed)
                .thenApply(topics ->
                        new InitializeShareGroupStateResult.Builder()
                                .setTopicsData(topics)
                                .build());
    }

    /** The state epoch to request. {@code chosen} keeps it for the retries. */
    private CompletableFuture<Integer> epochOf(
            StateKey key, PartitionStateData wanted, Map<StateKey, Integer> chosen) {
        if (wanted.startOffset() < 0 || chosen.containsKey(key)) {
            return CompletableFuture.completedFuture(chosen.getOrDefault(key, wanted.stateEpoch()));
        }
        return client.summary(key)
                .thenApply(stored ->
                        chosen.computeIfAbsent(
                                key,
                                _ ->
                                        StateEpochs.ofReset(
                                                stored.stateEpoch(), wanted.stateEpoch())));
    }

    @Override
    public CompletableFuture<DeleteShareGroupStateResult> deleteState(
            DeleteShareGroupStateParameters request) {
        return forEach(
                        request.groupTopicPartitionData(),
                        (key, _) -> client.delete(key).thenApply(_ -> succeeded(key)),
                        // The state of a deleted topic is deleted with it.
                        (key, failure) ->
                                failure.error() == Errors.UNKNOWN_TOPIC_OR_PARTITION
                                        ? succeeded(key)
                                        : failed(key, failure))
                .thenApply(topics ->
                        new DeleteShareGroupStateResult.Builder().setTopicsData(topics).build());
    }

    @Override
    public CompletableFuture<ReadShareGroupStateSummaryResult> readSummary(
            ReadShareGroupStateSummaryParameters request) {
        return forEach(
                        request.groupTopicPartitionData(),
                        (key, _) -> summary(key),
                        (key, failure) ->
                                PartitionFactory.newPartitionStateSummaryData(
                                        key.partition(),
                                        -1,
                                        -1,
                                        -1,
                                        -1,
                                        failure.error().code(),
                                        failure.reason()))
                .thenApply(topics ->
                        new ReadShareGroupStateSummaryResult.Builder()
                                .setTopicsData(topics)
                                .build());
    }

    private CompletableFuture<PartitionStateSummaryData> summary(StateKey key) {
        return client.summary(key)
                .thenApply(stored ->
                        PartitionFactory.newPartitionStateSummaryData(
                                key.partition(),
                                stored.stateEpoch(),
                                stored.startOffset(),
                                stored.deliveryCompleteCount(),
                                stored.leaderEpoch(),
                                Errors.NONE.code(),
                                null));
    }

    private static PartitionErrorData succeeded(StateKey key) {
        return PartitionFactory.newPartitionErrorData(key.partition(), Errors.NONE.code(), null);
    }

    private static PartitionErrorData failed(StateKey key, StateException failure) {
        return PartitionFactory.newPartitionErrorData(
                key.partition(), failure.error().code(), failure.reason());
    }

    private <P extends PartitionIdData & PartitionInfoData, R extends PartitionInfoData>
            CompletableFuture<List<TopicData<R>>> forEach(
                    GroupTopicPartitionData<P> request,
                    BiFunction<StateKey, P, CompletableFuture<R>> attempt,
                    BiFunction<StateKey, StateException, R> failed) {
        long startMs = timer.nowMs();
        CompletableFuture<Void> go = new CompletableFuture<>();
        List<CompletableFuture<R>> results = new ArrayList<>();
        for (TopicData<P> topic : request.topicsData()) {
            for (P partition : topic.partitions()) {
                StateKey key =
                        new StateKey(request.groupId(), topic.topicId(), partition.partition());
                CompletableFuture<?> turn =
                        results.size() < PARALLEL ? go : results.get(results.size() - PARALLEL);
                results.add(
                        turn.thenCompose(_ -> retry(() -> attempt.apply(key, partition), startMs))
                                .exceptionally(
                                        failure -> failed.apply(key, StateException.of(failure))));
            }
        }
        go.complete(null);
        return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> byTopic(request, results));
    }

    private static <R extends PartitionInfoData> List<TopicData<R>> byTopic(
            GroupTopicPartitionData<?> request, List<CompletableFuture<R>> results) {
        List<TopicData<R>> topics = new ArrayList<>();
        int from = 0;
        for (TopicData<?> topic : request.topicsData()) {
            int to = from + topic.partitions().size();
            topics.add(
                    new TopicData<>(
                            topic.topicId(),
                            results.subList(from, to).stream()
                                    .map(CompletableFuture::join)
                                    .toList()));
            from = to;
        }
        return topics;
    }

    private <R> CompletableFuture<R> retry(Supplier<CompletableFuture<R>> attempt, long startMs) {
        return BACKOFF.run(
                timer,
                attempt,
                (_, failure, _) ->
                        failure != null
                                && isRetried(StateException.of(failure), timer.nowMs() - startMs));
    }

    private static boolean isRetried(StateException failure, long elapsedMs) {
        return failure.isRetriable()
                && elapsedMs
                        < (failure.error() == Errors.UNKNOWN_TOPIC_OR_PARTITION
                                ? UNKNOWN_TOPIC_RETRY_MS
                                : RETRY_MS);
    }
}
