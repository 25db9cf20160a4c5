package io.mlog.kafka.records;

import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.KafkaLimits;
import io.mlog.kafka.api.KafkaReply;
import io.mlog.kafka.api.SliceRecords;
import io.mlog.kafka.api.TopicIds;
import io.mlog.model.ErrorCode;
import io.mlog.model.OffsetAndEpoch;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.records.RecordsSlice;
import io.mlog.services.replication.ReplicaFetchCommand;
import io.mlog.services.replication.ReplicaFetchPartition;
import io.mlog.services.replication.ReplicaFetched;
import io.mlog.services.replication.ReplicaIdentity;
import io.mlog.services.replication.ReplicaService;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.EpochEndOffset;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Handles the Fetch requests of followers. They use mlog's own kind of fetch session (decision 23),
 * whose state the replica service keeps; only the encoding is Kafka's. Stateless and thread-safe.
 */
final class ReplicaFetches {
    /** The first version with the follower's broker epoch, which identifies its incarnation. */
    private static final int FIRST_WITH_BROKER_EPOCH = 15;

    private static final int NO_REPLICA = -1;

    private final ReplicaService replicas;
    private final KafkaLimits limits;

    ReplicaFetches(ReplicaService replicas, KafkaLimits limits) {
        this.replicas = replicas;
        this.limits = limits;
    }

    /** Whether the request comes from a replica and not from a consumer. */
    static boolean isFromFollower(FetchRequestData request) {
        return request.replicaId() > NO_REPLICA || request.replicaState().replicaId() > NO_REPLICA;
    }

    void handle(FetchRequestData request, Call call) {
        if (call.version() < FIRST_WITH_BROKER_EPOCH || !call.allowsAsBroker()) {
            send(ReplicaFetched.refused(ErrorCode.CLUSTER_AUTHORIZATION_FAILED), call);
        } else if (request.sessionEpoch() < ReplicaFetchCommand.FIRST_EPOCH) {
            send(ReplicaFetched.refused(ErrorCode.INVALID_FETCH_SESSION_EPOCH), call);
        } else {
            call.waitsFor(
                    replicas.fetch(
                            command(request), fetched -> call.guard(() -> send(fetched, call))));
        }
    }

    private ReplicaFetchCommand command(FetchRequestData request) {
        return new ReplicaFetchCommand(
                new ReplicaIdentity(
                        request.replicaState().replicaId(), request.replicaState().replicaEpoch()),
                request.sessionId(),
                request.sessionEpoch(),
                Math.clamp(request.maxWaitMs(), 0, limits.maxFetchWaitMs()),
                Math.clamp(request.maxBytes(), 0, limits.maxFetchBytes()),
                partitions(request));
    }

    private static List<ReplicaFetchPartition> partitions(FetchRequestData request) {
        List<ReplicaFetchPartition> partitions = new ArrayList<>();
        for (FetchTopic topic : request.topics()) {
            TopicId topicId = TopicIds.of(topic.topicId());
            for (FetchPartition partition : topic.partitions()) {
                partitions.add(
                        new ReplicaFetchPartition(
                                new TopicIdPartition(topicId, partition.partition()),
                                partition.currentLeaderEpoch(),
                                partition.fetchOffset(),
                                partition.lastFetchedEpoch(),
                                partition.logStartOffset(),
                                Math.max(0, partition.partitionMaxBytes())));
            }
        }
        return partitions;
    }

    private static void send(ReplicaFetched fetched, Call call) {
        KafkaReply reply;
        try {
            reply = call.encode(response(fetched));
        } catch (RuntimeException e) {
            fetched.found().forEach(each -> each.records().release());
            throw e;
        }
        fetched.found().stream()
                .map(ReplicaFetched.Found::records)
                .filter(slice -> slice.sizeBytes() == 0)
                .forEach(RecordsSlice::release);
        call.deliver(reply);
    }

    private static FetchResponseData response(ReplicaFetched fetched) {
        List<FetchableTopicResponse> topics = new ArrayList<>();
        TopicId last = null;
        for (ReplicaFetched.Found found : fetched.found()) {
            TopicId topicId = found.partition().topicId();
            if (!topicId.equals(last)) {
                topics.add(
                        new FetchableTopicResponse()
                                .setTopicId(TopicIds.uuid(topicId))
                                .setPartitions(new ArrayList<>()));
                last = topicId;
            }
            topics.getLast().partitions().add(entry(found));
        }
        return new FetchResponseData()
                .setErrorCode(fetched.error().kafkaCode())
                .setSessionId(fetched.sessionId())
                .setResponses(topics);
    }

    private static PartitionData entry(ReplicaFetched.Found found) {
        RecordsSlice records = found.records();
        PartitionData entry =
                new PartitionData()
                        .setPartitionIndex(found.partition().partition())
                        .setErrorCode(found.error().kafkaCode())
                        .setHighWatermark(found.highWatermark())
                        .setLogStartOffset(found.logStartOffset())
                        .setAbortedTransactions(null)
                        .setRecords(
                                records.sizeBytes() == 0
                                        ? MemoryRecords.EMPTY
                                        : new SliceRecords(records));
        found.divergence().ifPresent(point -> entry.setDivergingEpoch(divergingEpoch(point)));
        return entry;
    }

    /**
     * Encodes the diverging epoch. An offset below 0 is invalid, because Kafka's classes would read
     * it as no divergence.
     */
    private static EpochEndOffset divergingEpoch(OffsetAndEpoch divergence) {
        if (divergence.offset() < 0) {
            throw new IllegalArgumentException("invalid diverging epoch " + divergence);
        }
        return new EpochEndOffset()
                .setEpoch(divergence.leaderEpoch())
                .setEndOffset(divergence.offset());
    }
}
