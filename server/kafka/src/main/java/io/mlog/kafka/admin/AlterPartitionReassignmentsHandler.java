package io.mlog.kafka.admin;

import io.mlog.core.metadata.command.CommandResult.PartitionResult;
import io.mlog.core.metadata.command.MetadataCommand.Reassignment;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.Refusal;
import io.mlog.kafka.api.ServiceFutures;
import io.mlog.model.ErrorCode;
import io.mlog.model.Operation;
import io.mlog.model.Plural;
import io.mlog.model.TopicPartition;
import io.mlog.services.cluster.PlacementService;
import io.mlog.services.topics.TopicService;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignableTopicResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;
import org.jspecify.annotations.Nullable;

/**
 * AlterPartitionReassignments: moves partitions to the brokers that the client names, or back when
 * it names none. Answers when the moves are decided; the copying continues.
 */
public final class AlterPartitionReassignmentsHandler
        implements ApiHandler<AlterPartitionReassignmentsRequestData> {
    private static final ApiVersionRange VERSIONS =
            ApiVersionRange.of(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, 0, 1);

    private final PlacementService placement;
    private final TopicService topics;

    public AlterPartitionReassignmentsHandler(PlacementService placement, TopicService topics) {
        this.placement = placement;
        this.topics = topics;
    }

    @Override
    public ApiVersionRange versions() {
        return VERSIONS;
    }

    @Override
    public AlterPartitionReassignmentsRequestData parse(Readable request, short version) {
        return new AlterPartitionReassignmentsRequestData(request, version);
    }

    @Override
    public void handle(AlterPartitionReassignmentsRequestData request, Call call) {
        if (!call.caller().checkCluster(Operation.ALTER)) {
            call.reply(failed(request, ErrorCode.CLUSTER_AUTHORIZATION_FAILED.kafkaCode(), null));
            return;
        }
        Answer answer = new Answer(topics.metadata(), request.allowReplicationFactorChange());
        request.topics().forEach(answer::add);
        if (answer.wishes.isEmpty()) {
            call.reply(answer.response);
            return;
        }
        call.replyWhen(
                ServiceFutures.settleChange(
                        () ->
                                call.caller()
                                        .audited(
                                                "reassign",
                                                "topics "
                                                        + request.topics().stream()
                                                                .map(ReassignableTopic::name)
                                                                .toList(),
                                                placement.reassign(answer.wishes)),
                        answer::filled,
                        refusal -> failed(request, refusal.code(), refusal.message())));
    }

    /**
     * Kafka's admin client reports a top-level error only if the response lists every partition.
     */
    private static AlterPartitionReassignmentsResponseData failed(
            AlterPartitionReassignmentsRequestData request, short code, @Nullable String message) {
        var response =
                new AlterPartitionReassignmentsResponseData()
                        .setErrorCode(code)
                        .setErrorMessage(message);
        for (ReassignableTopic topic : request.topics()) {
            var entry = new ReassignableTopicResponse().setName(topic.name());
            for (ReassignablePartition partition : topic.partitions()) {
                entry.partitions()
                        .add(
                                new ReassignablePartitionResponse()
                                        .setPartitionIndex(partition.partitionIndex())
                                        .setErrorCode(code)
                                        .setErrorMessage(null));
            }
            response.responses().add(entry);
        }
        return response;
    }

    /** The response while it is being built. */
    private static final class Answer {
        private final AlterPartitionReassignmentsResponseData response =
                new AlterPartitionReassignmentsResponseData();
        private final List<Reassignment> wishes = new ArrayList<>();
        private final List<ReassignablePartitionResponse> waiting = new ArrayList<>();
        private final MetadataImage image;
        private final boolean otherCount;

        Answer(MetadataImage image, boolean otherCount) {
            this.image = image;
            this.otherCount = otherCount;
        }

        void add(ReassignableTopic topic) {
            ReassignableTopicResponse entry = new ReassignableTopicResponse().setName(topic.name());
            response.responses().add(entry);
            topic.partitions().forEach(partition -> add(topic.name(), partition, entry));
        }

        private void add(
                String topic, ReassignablePartition partition, ReassignableTopicResponse entry) {
            ReassignablePartitionResponse result =
                    new ReassignablePartitionResponse()
                            .setPartitionIndex(partition.partitionIndex());
            entry.partitions().add(result);
            Optional<Refusal> refusal = refusal(topic, partition);
            if (refusal.isPresent()) {
                refuse(result, refusal.get());
                return;
            }
            waiting.add(result);
            wishes.add(
                    new Reassignment(
                            new TopicPartition(topic, partition.partitionIndex()),
                            partition.replicas() == null ? List.of() : partition.replicas()));
        }

        private Optional<Refusal> refusal(String topic, ReassignablePartition partition) {
            if (partition.partitionIndex() < 0) {
                return Optional.of(
                        new Refusal(
                                ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                                "partition " + partition.partitionIndex() + " does not exist"));
            }
            if (partition.replicas() == null) {
                return Optional.empty();
            }
            if (partition.replicas().isEmpty()) {
                return Optional.of(
                        new Refusal(
                                ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                                "a partition must have at least one replica"));
            }
            return otherCount
                    ? Optional.empty()
                    : image.partition(new TopicPartition(topic, partition.partitionIndex()))
                            .map(PartitionImage::replicationFactor)
                            .filter(factor -> factor != partition.replicas().size())
                            .map(factor ->
                                    new Refusal(
                                            ErrorCode.INVALID_REPLICATION_FACTOR,
                                            "the assignment has %s, but the replication factor is %d and the request does not allow changing it"
                                                    .formatted(
                                                            Plural.of(
                                                                    partition.replicas().size(),
                                                                    "replica"),
                                                            factor)));
        }

        AlterPartitionReassignmentsResponseData filled(List<PartitionResult> results) {
            for (int i = 0; i < results.size(); i++) {
                if (results.get(i)
                        instanceof PartitionResult.Unchanged(ErrorCode code, String message)) {
                    refuse(waiting.get(i), new Refusal(code, message));
                }
            }
            return response;
        }

        private static void refuse(ReassignablePartitionResponse result, Refusal refusal) {
            result.setErrorCode(refusal.code()).setErrorMessage(refusal.message());
        }
    }
}
