package io.mlog.groups.coordinator;

import static io.mlog.groups.coordinator.TopicLists.filter;
import static io.mlog.groups.coordinator.TopicLists.map;
import static io.mlog.groups.coordinator.TopicLists.topic;

import io.mlog.groups.coordinator.TopicLists.PartitionKey;
import io.mlog.groups.memory.GroupMemory;
import io.mlog.groups.memory.SharePartitions;
import io.mlog.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.share.persister.DeleteShareGroupStateParameters;
import org.apache.kafka.server.share.persister.DeleteShareGroupStateResult;
import org.apache.kafka.server.share.persister.GroupTopicPartitionData;
import org.apache.kafka.server.share.persister.InitializeShareGroupStateParameters;
import org.apache.kafka.server.share.persister.InitializeShareGroupStateResult;
import org.apache.kafka.server.share.persister.PartitionErrorData;
import org.apache.kafka.server.share.persister.PartitionFactory;
import org.apache.kafka.server.share.persister.PartitionIdData;
import org.apache.kafka.server.share.persister.PartitionIdLeaderEpochData;
import org.apache.kafka.server.share.persister.PartitionStateData;
import org.apache.kafka.server.share.persister.PartitionStateSummaryData;
import org.apache.kafka.server.share.persister.Persister;
import org.apache.kafka.server.share.persister.ReadShareGroupStateParameters;
import org.apache.kafka.server.share.persister.ReadShareGroupStateResult;
import org.apache.kafka.server.share.persister.ReadShareGroupStateSummaryParameters;
import org.apache.kafka.server.share.persister.ReadShareGroupStateSummaryResult;
import org.apache.kafka.server.share.persister.TopicData;
import org.apache.kafka.server.share.persister.WriteShareGroupStateParameters;
import org.apache.kafka.server.share.persister.WriteShareGroupStateResult;
import org.jspecify.annotations.Nullable;

/**
 * The group coordinator's access to the stored state of share groups. Any thread; never blocks.
 *
 * <p>The coordinator repeats an initialization that is slow or that a previous coordinator began,
 * and an initialization overwrites whatever is stored. So the changes of a group are made one after
 * the other here, and only an offset reset may overwrite existing state.
 */
final class ShareStates implements Persister {
    /** The first fetch then applies the group's {@code share.auto.offset.reset}. */
    static final long NO_START_OFFSET = -1;

    /** Subtracting a start offset from this gives a value below every start offset. */
    private static final long RESET_BASE = -3;

    private final Supplier<CompletableFuture<Persister>> stored;
    private final GroupMemory memory;
    private final Supplier<TopicDirectory> topics;
    private final GroupQueues changes = new GroupQueues();

    ShareStates(
            Supplier<CompletableFuture<Persister>> stored,
            GroupMemory memory,
            Supplier<TopicDirectory> topics) {
        this.stored = stored;
        this.memory = memory;
        this.topics = topics;
    }

    /**
     * Marks the start offset of a reset. The coordinator passes it on unchanged once it has
     * accepted the reset, and its own initializations use only -1 and 0. Nothing else tells the two
     * apart.
     */
    static long markedAsReset(long startOffset) {
        return RESET_BASE - Math.min(startOffset, Long.MAX_VALUE + RESET_BASE);
    }

    private static boolean isReset(List<TopicData<PartitionStateData>> wanted) {
        return wanted.stream()
                .flatMap(topic -> topic.partitions().stream())
                .anyMatch(state -> state.startOffset() < NO_START_OFFSET);
    }

    private static PartitionStateData unmarked(PartitionStateData state) {
        return PartitionFactory.newPartitionStateData(
                state.partition(), state.stateEpoch(), RESET_BASE - state.startOffset());
    }

    @Override
    public CompletableFuture<InitializeShareGroupStateResult> initializeState(
            InitializeShareGroupStateParameters request) {
        String group = request.groupTopicPartitionData().groupId();
        List<TopicData<PartitionStateData>> wanted = request.groupTopicPartitionData().topicsData();
        return changes.run(
                        group,
                        () ->
                                isReset(wanted)
                                        ? initialize(
                                                group, map(wanted, (_, state) -> unmarked(state)))
                                        : initializeAbsent(group, wanted))
                .thenApply(results ->
                        new InitializeShareGroupStateResult.Builder()
                                .setTopicsData(outcomes(wanted, results))
                                .build());
    }

    private CompletableFuture<Map<PartitionKey, PartitionErrorData>> initializeAbsent(
            String group, List<TopicData<PartitionStateData>> wanted) {
        return summaries(group, wanted)
                .thenCompose(found -> {
                    // Throws if the group has moved meanwhile, so that only its new coordinator
                    // writes.
                    SharePartitions known = partitions(group);
                    List<TopicData<PartitionStateData>> absent =
                            filter(
                                    wanted,
                                    (id, at) -> isAbsent(found.get(new PartitionKey(id, at))));
                    return initialize(group, map(absent, (id, state) -> start(known, id, state)));
                });
    }

    /**
     * The coordinator starts the added partitions of a consumed topic at offset 0. It takes a
     * repeated first initialization for that case too, which would ignore the reset policy.
     */
    private static PartitionStateData start(
            SharePartitions known, Uuid topicId, PartitionStateData state) {
        return known.initialized(topicId).findAny().isPresent()
                ? state
                : PartitionFactory.newPartitionStateData(
                        state.partition(), state.stateEpoch(), NO_START_OFFSET);
    }

    private static boolean isAbsent(@Nullable PartitionStateSummaryData summary) {
        return summary == null
                || summary.errorCode() != Errors.NONE.code()
                || (summary.stateEpoch() <= 0 && summary.startOffset() == NO_START_OFFSET);
    }

    private CompletableFuture<Map<PartitionKey, PartitionErrorData>> initialize(
            String group, List<TopicData<PartitionStateData>> states) {
        InitializeShareGroupStateParameters request =
                new InitializeShareGroupStateParameters.Builder()
                        .setGroupTopicPartitionData(new GroupTopicPartitionData<>(group, states))
                        .build();
        return send(
                states,
                persister -> persister.initializeState(request),
                InitializeShareGroupStateResult::topicsData);
    }

    /**
     * The state coordinators drop the state of a topic that is gone, and reject requests for it.
     */
    @Override
    public CompletableFuture<DeleteShareGroupStateResult> deleteState(
            DeleteShareGroupStateParameters request) {
        String group = request.groupTopicPartitionData().groupId();
        List<TopicData<PartitionIdData>> wanted = request.groupTopicPartitionData().topicsData();
        TopicDirectory known = topics.get();
        return delete(group, filter(wanted, (id, _) -> known.existsOrIsKept(id)))
                .thenApply(results ->
                        new DeleteShareGroupStateResult.Builder()
                                .setTopicsData(outcomes(wanted, results))
                                .build());
    }

    /** Deletes the group's state in all partitions of those topics; fails if any of it remains. */
    CompletableFuture<Void> deleteTopics(String group, Collection<Uuid> topicIds) {
        TopicDirectory known = topics.get();
        List<TopicData<PartitionIdData>> all = new ArrayList<>();
        for (Uuid id : topicIds) {
            known.name(id)
                    .ifPresent(
                            name -> all.add(topic(id, IntStream.range(0, known.partitions(name)))));
        }
        return delete(group, all)
                .thenAccept(results ->
                        results.values()
                                .forEach(each -> Errors.forCode(each.errorCode()).maybeThrow()));
    }

    private CompletableFuture<Map<PartitionKey, PartitionErrorData>> delete(
            String group, List<TopicData<PartitionIdData>> partitions) {
        DeleteShareGroupStateParameters request =
                new DeleteShareGroupStateParameters.Builder()
                        .setGroupTopicPartitionData(
                                new GroupTopicPartitionData<>(group, partitions))
                        .build();
        return changes.run(
                group,
                () ->
                        send(
                                partitions,
                                persister -> persister.deleteState(request),
                                DeleteShareGroupStateResult::topicsData));
    }

    /** Reads only partitions of the group, so a question about any other group starts nothing. */
    @Override
    public CompletableFuture<ReadShareGroupStateSummaryResult> readSummary(
            ReadShareGroupStateSummaryParameters request) {
        String group = request.groupTopicPartitionData().groupId();
        var wanted = request.groupTopicPartitionData().topicsData();
        return Futures.asked(() -> summaries(group, filter(wanted, partitions(group)::has)))
                .thenApply(found ->
                        new ReadShareGroupStateSummaryResult.Builder()
                                .setTopicsData(
                                        map(
                                                wanted,
                                                (id, at) -> orAbsent(found, id, at.partition())))
                                .build());
    }

    /** The start offsets in all initialized partitions of existing topics. */
    CompletableFuture<Map<TopicPartition, Long>> startOffsets(String group) {
        SharePartitions partitions = partitions(group);
        TopicDirectory known = topics.get();
        List<TopicData<PartitionIdData>> wanted =
                partitions.topicIds().stream()
                        .filter(id -> known.name(id).isPresent())
                        .map(id -> topic(id, partitions.initialized(id)))
                        .filter(topic -> !topic.partitions().isEmpty())
                        .toList();
        return summaries(group, wanted)
                .thenApply(found -> {
                    Map<TopicPartition, Long> offsets = new HashMap<>();
                    found.forEach((at, summary) ->
                            offsets.put(
                                    new TopicPartition(
                                            known.name(at.topicId()).orElseThrow(), at.partition()),
                                    isAbsent(summary) ? NO_START_OFFSET : summary.startOffset()));
                    return offsets;
                });
    }

    /** Fails if a partition cannot be read; the coordinator would report it as never consumed. */
    private <P extends PartitionIdData>
            CompletableFuture<Map<PartitionKey, PartitionStateSummaryData>> summaries(
                    String group, List<TopicData<P>> partitions) {
        List<TopicData<PartitionIdLeaderEpochData>> asked =
                map(
                        partitions,
                        (_, at) ->
                                PartitionFactory.newPartitionIdLeaderEpochData(at.partition(), 0));
        ReadShareGroupStateSummaryParameters request =
                new ReadShareGroupStateSummaryParameters.Builder()
                        .setGroupTopicPartitionData(new GroupTopicPartitionData<>(group, asked))
                        .build();
        return send(
                        asked,
                        persister -> persister.readSummary(request),
                        ReadShareGroupStateSummaryResult::topicsData)
                .thenApply(found -> {
                    found.values().forEach(ShareStates::requireRead);
                    return found;
                });
    }

    private static void requireRead(PartitionStateSummaryData summary) {
        Errors error = Errors.forCode(summary.errorCode());
        if (error != Errors.NONE && error != Errors.UNKNOWN_TOPIC_OR_PARTITION) {
            throw Errors.COORDINATOR_NOT_AVAILABLE.exception(
                    "the stored state of the share group cannot be read: " + error);
        }
    }

    private <R, P extends PartitionIdData> CompletableFuture<Map<PartitionKey, P>> send(
            List<?> partitions,
            Function<Persister, CompletableFuture<R>> call,
            Function<R, List<TopicData<P>>> results) {
        return partitions.isEmpty()
                ? CompletableFuture.completedFuture(Map.of())
                : stored.get().thenCompose(call).thenApply(results).thenApply(TopicLists::byKey);
    }

    private SharePartitions partitions(String group) {
        return memory.ledgerOf(group).sharePartitions(group);
    }

    private static PartitionStateSummaryData orAbsent(
            Map<PartitionKey, PartitionStateSummaryData> found, Uuid topicId, int partition) {
        return found.getOrDefault(
                new PartitionKey(topicId, partition),
                PartitionFactory.newPartitionStateSummaryData(
                        partition, 0, NO_START_OFFSET, -1, 0, Errors.NONE.code(), null));
    }

    /** The partitions that were not sent count as done. */
    private static <P extends PartitionIdData> List<TopicData<PartitionErrorData>> outcomes(
            List<TopicData<P>> wanted, Map<PartitionKey, PartitionErrorData> results) {
        return map(
                wanted,
                (id, at) ->
                        results.getOrDefault(
                                new PartitionKey(id, at.partition()),
                                PartitionFactory.newPartitionErrorData(
                                        at.partition(), Errors.NONE.code(), null)));
    }

    @Override
    public CompletableFuture<ReadShareGroupStateResult> readState(
            ReadShareGroupStateParameters request) {
        throw new UnsupportedOperationException("only partition leaders read the whole state");
    }

    @Override
    public CompletableFuture<WriteShareGroupStateResult> writeState(
            WriteShareGroupStateParameters request) {
        throw new UnsupportedOperationException("only partition leaders write the state");
    }

    /** The broker owns the storage and stops it. */
    @Override
    public void stop() {}
}
