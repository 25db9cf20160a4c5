package io.mlog.kafka.records;

import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.KafkaErrors;
import io.mlog.kafka.api.ServiceFutures;
import io.mlog.model.ErrorCode;
import io.mlog.model.Operation;
import io.mlog.model.TopicPartition;
import io.mlog.records.LoopBudget;
import io.mlog.services.cluster.BrokerService;
import io.mlog.services.records.OffsetFound;
import io.mlog.services.records.OffsetWanted;
import io.mlog.services.records.RecordService;
import io.mlog.services.topics.TopicService;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;

/** ListOffsets: an offset by its position in the local or remote log, or by time. */
public final class ListOffsetsHandler implements ApiHandler<ListOffsetsRequestData> {
    private static final int FIRST_WITH_EPOCHS = 4;
    private static final int NO_EPOCH = -1;
    private static final ApiVersionRange VERSIONS = ApiVersionRange.of(ApiKeys.LIST_OFFSETS, 1, 11);

    private static final long LATEST = -1;
    private static final long EARLIEST = -2;
    private static final long MAX_TIMESTAMP = -3;
    private static final long EARLIEST_LOCAL = -4;
    private static final long LATEST_TIERED = -5;
    private static final long EARLIEST_PENDING_UPLOAD = -6;

    private final RecordService records;
    private final TopicService topics;
    private final BrokerService broker;

    public ListOffsetsHandler(RecordService records, TopicService topics, BrokerService broker) {
        this.broker = broker;
        this.records = records;
        this.topics = topics;
    }

    @Override
    public ApiVersionRange versions() {
        return VERSIONS;
    }

    @Override
    public ListOffsetsRequestData parse(Readable request, short version) {
        return new ListOffsetsRequestData(request, version);
    }

    @Override
    public void handle(ListOffsetsRequestData request, Call call) {
        List<CompletableFuture<ListOffsetsTopicResponse>> found =
                new ArrayList<>(request.topics().size());
        Map<String, Set<Integer>> asked = new HashMap<>();
        LoopBudget budget = new LoopBudget();
        for (ListOffsetsTopic topic : request.topics()) {
            if (!call.allowsOnTopic(Operation.DESCRIBE, topic.name())) {
                found.add(CompletableFuture.completedFuture(denied(topic)));
                continue;
            }
            Set<Integer> partitions = asked.computeIfAbsent(topic.name(), name -> new HashSet<>());
            found.add(
                    find(
                            topic,
                            partitions,
                            request.isolationLevel() == FetchResponseBuilder.READ_COMMITTED,
                            call.version() >= FIRST_WITH_EPOCHS,
                            budget));
        }
        call.replyWhen(
                ServiceFutures.all(found)
                        .thenApply(entries -> new ListOffsetsResponseData().setTopics(entries)));
    }

    /** Finds each partition once: a lookup may read the disk. */
    private CompletableFuture<ListOffsetsTopicResponse> find(
            ListOffsetsTopic topic,
            Set<Integer> asked,
            boolean stable,
            boolean withEpochs,
            LoopBudget budget) {
        List<CompletableFuture<ListOffsetsPartitionResponse>> found =
                new ArrayList<>(topic.partitions().size());
        for (ListOffsetsPartition partition : topic.partitions()) {
            found.add(
                    asked.add(partition.partitionIndex())
                            ? find(topic.name(), partition, stable, withEpochs, budget)
                            : done(partition.partitionIndex(), ErrorCode.INVALID_REQUEST));
        }
        return ServiceFutures.all(found)
                .thenApply(entries ->
                        new ListOffsetsTopicResponse()
                                .setName(topic.name())
                                .setPartitions(entries));
    }

    private CompletableFuture<ListOffsetsPartitionResponse> find(
            String topic,
            ListOffsetsPartition wanted,
            boolean stable,
            boolean withEpochs,
            LoopBudget budget) {
        int index = wanted.partitionIndex();
        if (index < 0) {
            return done(index, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        }
        TopicPartition partition = new TopicPartition(topic, index);
        ErrorCode refusal = refusal(partition, wanted.currentLeaderEpoch());
        if (refusal != ErrorCode.NONE) {
            return done(index, refusal);
        }
        long at = wanted.timestamp();
        Optional<OffsetWanted> offset =
                offsetWanted(at).map(any -> stable ? new OffsetWanted.Stable(any) : any);
        return offset.isEmpty()
                ? done(index, ErrorCode.INVALID_REQUEST)
                : ServiceFutures.settle(
                        () -> records.findOffset(partition, offset.get(), budget),
                        found -> found(index, found, withEpochs),
                        reason -> refused(index, reason.code()));
    }

    private static Optional<OffsetWanted> offsetWanted(long at) {
        if (at >= 0) {
            return Optional.of(new OffsetWanted.AtOrAfter(at));
        } else if (at == LATEST) {
            return Optional.of(new OffsetWanted.Latest());
        } else if (at == EARLIEST_LOCAL) {
            return Optional.of(new OffsetWanted.EarliestLocal());
        } else if (at == LATEST_TIERED) {
            return Optional.of(new OffsetWanted.LatestUploaded());
        } else if (at == EARLIEST_PENDING_UPLOAD) {
            return Optional.of(new OffsetWanted.EarliestPending());
        } else if (at == EARLIEST) {
            return Optional.of(new OffsetWanted.Earliest());
        } else if (at == MAX_TIMESTAMP) {
            return Optional.of(new OffsetWanted.MaxTimestamp());
        }
        return Optional.empty();
    }

    /**
     * The error when the client has another leader epoch than the metadata, or asks a broker that
     * does not lead: a follower's log may start at another offset.
     */
    private ErrorCode refusal(TopicPartition partition, int currentLeaderEpoch) {
        Optional<PartitionImage> known = topics.metadata().partition(partition);
        if (known.isEmpty()) {
            return ErrorCode.NONE;
        }
        int ours = known.get().leaderEpoch();
        if (currentLeaderEpoch >= 0 && currentLeaderEpoch < ours) {
            return ErrorCode.FENCED_LEADER_EPOCH;
        }
        if (currentLeaderEpoch > ours) {
            return ErrorCode.UNKNOWN_LEADER_EPOCH;
        }
        return known.get().leader() == broker.brokerId() ? ErrorCode.NONE : ErrorCode.NOT_LEADER;
    }

    private static CompletableFuture<ListOffsetsPartitionResponse> done(
            int index, ErrorCode error) {
        return CompletableFuture.completedFuture(refused(index, KafkaErrors.toClients(error)));
    }

    private static ListOffsetsPartitionResponse refused(int index, short code) {
        return new ListOffsetsPartitionResponse().setPartitionIndex(index).setErrorCode(code);
    }

    private static ListOffsetsPartitionResponse found(
            int index, OffsetFound found, boolean withEpochs) {
        return new ListOffsetsPartitionResponse()
                .setPartitionIndex(index)
                .setOffset(found.offset())
                .setTimestamp(found.timestampMs())
                .setLeaderEpoch(withEpochs ? found.leaderEpoch() : NO_EPOCH);
    }

    private static ListOffsetsTopicResponse denied(ListOffsetsTopic topic) {
        short code = ErrorCode.TOPIC_AUTHORIZATION_FAILED.kafkaCode();
        return new ListOffsetsTopicResponse()
                .setName(topic.name())
                .setPartitions(
                        topic.partitions().stream()
                                .map(each -> refused(each.partitionIndex(), code))
                                .toList());
    }
}
