package io.mlog.kafka.admin;

import io.mlog.core.metadata.image.TopicImage;
import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.HashedByIdentity;
import io.mlog.kafka.api.KafkaLimits;
import io.mlog.kafka.api.Refusal;
import io.mlog.kafka.api.ServiceFutures;
import io.mlog.kafka.api.TopicIds;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.services.cluster.BrokerService;
import io.mlog.services.security.Caller;
import io.mlog.services.topics.ConfigEntry;
import io.mlog.services.topics.NewTopic;
import io.mlog.services.topics.TopicService;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicConfigs;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResultCollection;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;

/**
 * Handles CreateTopics. Each topic succeeds or fails independently, and the response is sent when
 * the created topics accept records.
 */
public final class CreateTopicsHandler implements ApiHandler<CreateTopicsRequest> {
    private static final ApiVersionRange VERSIONS = ApiVersionRange.of(ApiKeys.CREATE_TOPICS, 2, 7);

    private final TopicService topics;
    private final BrokerService broker;
    private final KafkaLimits limits;

    public CreateTopicsHandler(TopicService topics, BrokerService broker, KafkaLimits limits) {
        this.topics = topics;
        this.broker = broker;
        this.limits = limits;
    }

    @Override
    public ApiVersionRange versions() {
        return VERSIONS;
    }

    @Override
    public CreateTopicsRequest parse(Readable request, short version) {
        return CreateTopicsRequest.read(request, version);
    }

    @Override
    public void handle(CreateTopicsRequest request, Call call) {
        ChangeBudget budget = new ChangeBudget(limits);
        Set<String> duplicates = duplicates(request);
        Set<String> seen = new HashSet<>();
        List<CompletableFuture<CreatableTopicResult>> results = new ArrayList<>();
        for (CreateTopicsRequest.Topic topic : request.topics()) {
            if (seen.add(topic.name())) {
                results.add(
                        ServiceFutures.settleChange(
                                () -> {
                                    budget.take();
                                    NewTopic newTopic = toNewTopic(topic, duplicates);
                                    return topics.by(call.caller())
                                            .create(newTopic, request.validateOnly());
                                },
                                image -> created(image, call.caller()),
                                error -> errorResult(topic.name(), error)));
            }
        }
        call.replyWhen(ServiceFutures.all(results).thenApply(CreateTopicsHandler::response));
    }

    private static Set<String> duplicates(CreateTopicsRequest request) {
        Set<String> seen = new HashSet<>();
        Set<String> duplicates = new HashSet<>();
        for (CreateTopicsRequest.Topic topic : request.topics()) {
            if (!seen.add(topic.name())) {
                duplicates.add(topic.name());
            }
        }
        return duplicates;
    }

    private static NewTopic toNewTopic(CreateTopicsRequest.Topic topic, Set<String> duplicates) {
        if (duplicates.contains(topic.name())) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "topic '" + topic.name() + "' is in the request more than once");
        }
        if (topic.assignments().isEmpty()) {
            return new NewTopic(
                    topic.name(),
                    topic.partitions(),
                    topic.replicationFactor(),
                    List.of(),
                    configs(topic));
        }
        if (topic.partitions() != -1 || topic.replicationFactor() != -1) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "with a manual replica assignment, the partition count and replication factor must be -1, but they are "
                            + topic.partitions()
                            + " and "
                            + topic.replicationFactor());
        }
        return new NewTopic(topic.name(), -1, -1, assignments(topic), configs(topic));
    }

    private static List<List<Integer>> assignments(CreateTopicsRequest.Topic topic) {
        TreeMap<Integer, List<Integer>> byPartition = new TreeMap<>();
        for (CreateTopicsRequest.Assignment assignment : topic.assignments()) {
            byPartition.put(assignment.partition(), List.copyOf(assignment.brokers()));
        }
        int count = topic.assignments().size();
        if (byPartition.size() != count
                || byPartition.firstKey() != 0
                || byPartition.lastKey() != count - 1) {
            throw new MlogException(
                    ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                    "replicas are assigned to partitions "
                            + byPartition.keySet()
                            + "; they must be 0 to "
                            + (count - 1)
                            + ", each once");
        }
        return List.copyOf(byPartition.values());
    }

    private static Map<String, String> configs(CreateTopicsRequest.Topic topic) {
        Map<String, String> configs = new HashMap<>();
        for (CreateTopicsRequest.Config config : topic.configs()) {
            if (config.value() == null) {
                throw new MlogException(
                        ErrorCode.INVALID_CONFIG,
                        "'" + config.name() + "' has no value; omit it to use the default");
            }
            configs.put(config.name(), config.value());
        }
        return configs;
    }

    private CreatableTopicResult created(TopicImage topic, Caller caller) {
        CreatableTopicResult result =
                new HashedByIdentity.CreatedTopic()
                        .setName(topic.name())
                        .setTopicId(TopicIds.uuid(topic.id()))
                        .setErrorMessage(null)
                        .setNumPartitions(topic.partitions().size())
                        .setReplicationFactor((short) topic.replicationFactor());
        return caller.may(Operation.DESCRIBE_CONFIGS, ResourceType.TOPIC, topic.name())
                ? result.setConfigs(configsOf(topic))
                : result.setTopicConfigErrorCode(ErrorCode.TOPIC_AUTHORIZATION_FAILED.kafkaCode());
    }

    private List<CreatableTopicConfigs> configsOf(TopicImage topic) {
        List<CreatableTopicConfigs> configs = new ArrayList<>();
        for (ConfigEntry entry : broker.topicConfigs(topic)) {
            configs.add(
                    new CreatableTopicConfigs()
                            .setName(entry.name())
                            .setValue(entry.value())
                            .setReadOnly(entry.readOnly())
                            .setConfigSource(ConfigCodes.source(entry.source())));
        }
        return configs;
    }

    private static CreatableTopicResult errorResult(String name, Refusal error) {
        return new HashedByIdentity.CreatedTopic()
                .setName(name)
                .setErrorCode(error.code())
                .setErrorMessage(error.message());
    }

    private static CreateTopicsResponseData response(List<CreatableTopicResult> results) {
        return new CreateTopicsResponseData()
                .setTopics(new CreatableTopicResultCollection(results.iterator()));
    }
}
