package io.mlog.groups.coordinator;

import io.mlog.groups.embed.ShareStorage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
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
import org.apache.kafka.server.share.persister.PartitionStateSummaryData;
import org.apache.kafka.server.share.persister.Persister;
import org.apache.kafka.server.share.persister.ReadShareGroupStateSummaryParameters;
import org.apache.kafka.server.share.persister.ReadShareGroupStateSummaryResult;
import org.apache.kafka.server.share.persister.TopicData;
import org.apache.kafka.server.util.PartitionMetadataClient;

/** The state of share groups in memory. Like Kafka's, an initialization overwrites it. */
final class MemoryShares extends NoOpStatePersister
        implements ShareStorage, PartitionMetadataClient {
    static final long END_OFFSET = 100;

    record Key(String group, Uuid topicId, int partition) {}

    record State(int epoch, long startOffset) {}

    final Map<Key, State> states = new ConcurrentHashMap<>();
    final AtomicInteger starts = new AtomicInteger();
    final AtomicInteger initializations = new AtomicInteger();
    final AtomicInteger errors = new AtomicInteger();
    final Set<Uuid> deletedTopics = ConcurrentHashMap.newKeySet();

    /** The error of every partition. */
    volatile Errors error = Errors.NONE;

    /** An initialization is stored when this completes. */
    volatile CompletableFuture<Void> storing = CompletableFuture.completedFuture(null);

    /** The response to an initialization arrives when this completes. */
    volatile CompletableFuture<Void> responding = CompletableFuture.completedFuture(null);

    /** Runs when a part starts. */
    volatile Runnable starting = () -> {};

    /** The group's start offsets by partition, for a group with one topic. */
    Map<Integer, Long> startOffsets(String group) {
        Map<Integer, Long> offsets = new HashMap<>();
        states.forEach((key, state) -> {
            if (key.group.equals(group)) {
                offsets.put(key.partition, state.startOffset);
            }
        });
        return offsets;
    }

    /** Members have consumed every partition up to that offset. */
    void consumeTo(long offset) {
        states.replaceAll((_, state) -> new State(state.epoch, offset));
    }

    @Override
    public Persister persister() {
        starts.incrementAndGet();
        starting.run();
        return this;
    }

    @Override
    public PartitionMetadataClient endOffsets() {
        starts.incrementAndGet();
        starting.run();
        return this;
    }

    @Override
    public CompletableFuture<InitializeShareGroupStateResult> initializeState(
            InitializeShareGroupStateParameters request) {
        CompletableFuture<InitializeShareGroupStateResult> response =
                storing.thenApply(_ ->
                                change(
                                        request.groupTopicPartitionData(),
                                        (key, at) ->
                                                states.put(
                                                        key,
                                                        new State(
                                                                at.stateEpoch(),
                                                                at.startOffset()))))
                        .thenCombine(
                                responding,
                                (results, _) ->
                                        new InitializeShareGroupStateResult.Builder()
                                                .setTopicsData(results)
                                                .build());
        initializations.incrementAndGet();
        return response;
    }

    @Override
    public CompletableFuture<DeleteShareGroupStateResult> deleteState(
            DeleteShareGroupStateParameters request) {
        return CompletableFuture.completedFuture(
                new DeleteShareGroupStateResult.Builder()
                        .setTopicsData(
                                change(
                                        request.groupTopicPartitionData(),
                                        (key, _) -> states.remove(key)))
                        .build());
    }

    private <P extends PartitionIdData> List<TopicData<PartitionErrorData>> change(
            GroupTopicPartitionData<P> request, BiConsumer<Key, P> change) {
        return TopicLists.map(
                request.topicsData(),
                (id, at) -> {
                    Errors outcome = outcome(id);
                    if (outcome == Errors.NONE) {
                        change.accept(new Key(request.groupId(), id, at.partition()), at);
                    }
                    return PartitionFactory.newPartitionErrorData(
                            at.partition(), outcome.code(), outcome.message());
                });
    }

    private Errors outcome(Uuid topicId) {
        Errors outcome =
                deletedTopics.contains(topicId) ? Errors.UNKNOWN_TOPIC_OR_PARTITION : error;
        errors.addAndGet(outcome == Errors.NONE ? 0 : 1);
        return outcome;
    }

    @Override
    public CompletableFuture<ReadShareGroupStateSummaryResult> readSummary(
            ReadShareGroupStateSummaryParameters request) {
        String group = request.groupTopicPartitionData().groupId();
        return CompletableFuture.completedFuture(
                new ReadShareGroupStateSummaryResult.Builder()
                        .setTopicsData(
                                TopicLists.map(
                                        request.groupTopicPartitionData().topicsData(),
                                        (id, at) -> summary(new Key(group, id, at.partition()))))
                        .build());
    }

    private PartitionStateSummaryData summary(Key key) {
        State state = states.getOrDefault(key, new State(0, -1));
        return PartitionFactory.newPartitionStateSummaryData(
                key.partition,
                state.epoch,
                state.startOffset,
                state.startOffset < 0 ? -1 : 0,
                0,
                outcome(key.topicId).code(),
                null);
    }

    @Override
    public Map<TopicPartition, CompletableFuture<OffsetResponse>> listLatestOffsets(
            Set<TopicPartition> partitions) {
        Map<TopicPartition, CompletableFuture<OffsetResponse>> offsets = new HashMap<>();
        partitions.forEach(partition ->
                offsets.put(
                        partition,
                        CompletableFuture.completedFuture(
                                new OffsetResponse(END_OFFSET, Errors.NONE))));
        return offsets;
    }

    @Override
    public void close() {
        throw new AssertionError("the coordinator closed the broker's storage");
    }
}
