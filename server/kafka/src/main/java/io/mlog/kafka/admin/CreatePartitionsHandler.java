package io.mlog.kafka.admin;

import io.mlog.core.metadata.image.TopicImage;
import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.KafkaLimits;
import io.mlog.kafka.api.ServiceFutures;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.services.topics.TopicChanges;
import io.mlog.services.topics.TopicService;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsAssignment;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;

/**
 * CreatePartitions: raises the number of partitions; the new ones are on the brokers that the
 * client names, or where the cluster places them.
 */
public final class CreatePartitionsHandler implements ApiHandler<CreatePartitionsRequest> {
    private static final ApiVersionRange VERSIONS =
            ApiVersionRange.of(ApiKeys.CREATE_PARTITIONS, 0, 3);

    private final TopicService topics;
    private final KafkaLimits limits;

    public CreatePartitionsHandler(TopicService topics, KafkaLimits limits) {
        this.topics = topics;
        this.limits = limits;
    }

    @Override
    public ApiVersionRange versions() {
        return VERSIONS;
    }

    @Override
    public CreatePartitionsRequest parse(Readable request, short version) {
        return CreatePartitionsRequest.read(request, version);
    }

    @Override
    public void handle(CreatePartitionsRequest request, Call call) {
        ChangeBudget budget = new ChangeBudget(limits);
        List<CompletableFuture<CreatePartitionsTopicResult>> results = new ArrayList<>();
        for (CreatePartitionsTopic topic : request.topics()) {
            results.add(
                    ServiceFutures.settleChange(
                            () -> {
                                budget.take();
                                return raise(
                                        topics.by(call.caller()), topic, request.validateOnly());
                            },
                            done -> result(topic),
                            refusal ->
                                    result(topic)
                                            .setErrorCode(refusal.code())
                                            .setErrorMessage(refusal.message())));
        }
        call.replyWhen(
                ServiceFutures.all(results)
                        .thenApply(done -> new CreatePartitionsResponseData().setResults(done)));
    }

    private static CompletableFuture<TopicImage> raise(
            TopicChanges topics, CreatePartitionsTopic topic, boolean validateOnly) {
        List<CreatePartitionsAssignment> assigned = topic.assignments();
        if (assigned == null) {
            return topics.createPartitions(topic.name(), topic.count(), List.of(), validateOnly);
        }
        if (assigned.isEmpty()) {
            throw new MlogException(
                    ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                    "the assignment for the new partitions of '"
                            + topic.name()
                            + "' is empty; omit it to let the cluster assign the replicas");
        }
        return topics.createPartitions(
                topic.name(),
                topic.count(),
                assigned.stream().map(CreatePartitionsAssignment::brokerIds).toList(),
                validateOnly);
    }

    private static CreatePartitionsTopicResult result(CreatePartitionsTopic topic) {
        return new CreatePartitionsTopicResult().setName(topic.name());
    }
}
