package io.mlog.kafka.metadata;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.BrokerAddresses;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.KafkaLimits;
import io.mlog.kafka.api.Refusal;
import io.mlog.kafka.api.ServiceFutures;
import io.mlog.kafka.api.TopicIds;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.TopicId;
import io.mlog.model.TopicName;
import io.mlog.services.cluster.BrokerService;
import io.mlog.services.topics.TopicService;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;

/**
 * Metadata: brokers, and topics by name or id. Creates a missing topic when request and broker both
 * allow it (versions without the flag always do), and answers once the topic accepts records.
 */
public final class MetadataHandler implements ApiHandler<MetadataRequestData> {
    private static final ApiVersionRange VERSIONS = ApiVersionRange.of(ApiKeys.METADATA, 0, 13);
    private static final short DENIED = ErrorCode.TOPIC_AUTHORIZATION_FAILED.kafkaCode();

    private final TopicService topics;
    private final BrokerService broker;
    private final MetadataAnswer response;
    private final int maxCreated;

    public MetadataHandler(
            TopicService topics,
            BrokerService broker,
            BrokerAddresses addresses,
            KafkaLimits limits) {
        this.topics = topics;
        this.broker = broker;
        this.response = new MetadataAnswer(broker, addresses);
        this.maxCreated = limits.maxChangesPerRequest();
    }

    @Override
    public ApiVersionRange versions() {
        return VERSIONS;
    }

    @Override
    public MetadataRequestData parse(Readable request, short version) {
        return new MetadataRequestData(request, version);
    }

    @Override
    public void handle(MetadataRequestData request, Call call) {
        MetadataImage image = topics.metadata();
        if (wantsAll(request, call.version())) {
            call.reply(response.of(request, image, everyTopic(image, call), call));
            return;
        }
        List<String> missing = toCreate(request, image, call);
        if (missing.isEmpty()) {
            answer(request, image, call);
            return;
        }
        call.replyWhen(
                create(missing, call)
                        .thenApply(refused -> {
                            MetadataImage after = topics.metadata();
                            return response.of(
                                    request, after, entries(request, after, refused, call), call);
                        }));
    }

    /**
     * A missing topic is reported only after this broker has caught up, since another broker may
     * just have created it.
     */
    private void answer(MetadataRequestData request, MetadataImage image, Call call) {
        List<TopicEntry> entries = entries(request, image, Map.of(), call);
        if (entries.stream()
                .noneMatch(entry ->
                        entry instanceof TopicEntry.Unknown unknown && unknown.code() != DENIED)) {
            call.reply(response.of(request, image, entries, call));
        } else {
            call.replyWhen(
                    topics.caughtUp()
                            .thenApply(newer ->
                                    response.of(
                                            request,
                                            newer,
                                            entries(request, newer, Map.of(), call),
                                            call)));
        }
    }

    private static boolean wantsAll(MetadataRequestData request, short version) {
        return request.topics() == null || (version == 0 && request.topics().isEmpty());
    }

    private static List<TopicEntry> everyTopic(MetadataImage image, Call call) {
        return image.topicsByName().values().stream()
                .filter(topic -> call.caller().sees(topic.name()))
                .<TopicEntry>map(TopicEntry.Known::new)
                .toList();
    }

    /** The names of topics that this request may create, each once, at most {@link #maxCreated}. */
    private List<String> toCreate(MetadataRequestData request, MetadataImage image, Call call) {
        if (!request.allowAutoTopicCreation() || !broker.autoCreateTopics()) {
            return List.of();
        }
        return request.topics().stream()
                .filter(topic -> !byId(topic) && topic.name() != null)
                .map(MetadataRequestTopic::name)
                .filter(name -> image.topic(name).isEmpty() && isValid(name))
                .filter(call.caller()::sees)
                .distinct()
                .limit(maxCreated)
                .toList();
    }

    /** Creates the topics; completes with the error codes of refused ones. */
    private CompletableFuture<Map<String, Short>> create(List<String> names, Call call) {
        List<CompletableFuture<Optional<Refusal>>> outcomes =
                names.stream().map(name -> create(name, call)).toList();
        return ServiceFutures.all(outcomes)
                .thenApply(refusals -> {
                    Map<String, Short> refused = new HashMap<>();
                    for (int i = 0; i < names.size(); i++) {
                        String name = names.get(i);
                        refusals.get(i).ifPresent(r -> refused.put(name, r.code()));
                    }
                    return refused;
                });
    }

    private CompletableFuture<Optional<Refusal>> create(String name, Call call) {
        return ServiceFutures.settle(
                () -> topics.by(call.caller()).ensureExists(name),
                created -> Optional.empty(),
                Optional::of);
    }

    /** An existing topic is returned once, however often it is requested: it may be large. */
    private static List<TopicEntry> entries(
            MetadataRequestData request,
            MetadataImage image,
            Map<String, Short> refused,
            Call call) {
        List<TopicEntry> entries = new ArrayList<>(request.topics().size());
        Set<String> told = new HashSet<>();
        for (MetadataRequestTopic topic : request.topics()) {
            TopicEntry entry =
                    byId(topic)
                            ? entryById(topic, image, call)
                            : entryByName(topic, image, refused, call);
            if (!(entry instanceof TopicEntry.Known known) || told.add(known.topic().name())) {
                entries.add(entry);
            }
        }
        return entries;
    }

    private static TopicEntry entryById(
            MetadataRequestTopic topic, MetadataImage image, Call call) {
        TopicId id = TopicIds.of(topic.topicId());
        Optional<TopicImage> known = image.topic(id);
        if (known.isPresent() && !call.allowsOnTopic(Operation.DESCRIBE, known.get().name())) {
            return new TopicEntry.Unknown(null, id, DENIED);
        }
        return known.isPresent()
                ? new TopicEntry.Known(known.get())
                : new TopicEntry.Unknown(null, id, ErrorCode.UNKNOWN_TOPIC_ID.kafkaCode());
    }

    private static TopicEntry entryByName(
            MetadataRequestTopic topic,
            MetadataImage image,
            Map<String, Short> refused,
            Call call) {
        String name = topic.name();
        if (name == null) {
            return new TopicEntry.Unknown("", TopicId.ZERO, ErrorCode.INVALID_TOPIC.kafkaCode());
        }
        if (!call.allowsOnTopic(Operation.DESCRIBE, name)) {
            return new TopicEntry.Unknown(name, TopicId.ZERO, DENIED);
        }
        Optional<TopicImage> known = image.topic(name);
        if (known.isPresent()) {
            return new TopicEntry.Known(known.get());
        }
        ErrorCode code =
                isValid(name) ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.INVALID_TOPIC;
        return new TopicEntry.Unknown(
                name, TopicId.ZERO, refused.getOrDefault(name, code.kafkaCode()));
    }

    private static boolean byId(MetadataRequestTopic topic) {
        return !TopicIds.of(topic.topicId()).equals(TopicId.ZERO);
    }

    private static boolean isValid(String name) {
        try {
            TopicName.check(name);
            return true;
        } catch (MlogException e) {
            return false;
        }
    }
}
