package io.mlog.kafka.admin;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.HashedByIdentity;
import io.mlog.kafka.api.KafkaLimits;
import io.mlog.kafka.api.ServiceFutures;
import io.mlog.kafka.api.TopicIds;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.TopicId;
import io.mlog.services.security.Caller;
import io.mlog.services.topics.TopicService;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResultCollection;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;
import org.jspecify.annotations.Nullable;

/** DeleteTopics: by name, and from version 6 on by id. */
public final class DeleteTopicsHandler implements ApiHandler<DeleteTopicsRequestData> {
    private static final ApiVersionRange VERSIONS = ApiVersionRange.of(ApiKeys.DELETE_TOPICS, 1, 6);
    private static final int FIRST_WITH_IDS = 6;

    private final TopicService topics;
    private final KafkaLimits limits;

    public DeleteTopicsHandler(TopicService topics, KafkaLimits limits) {
        this.topics = topics;
        this.limits = limits;
    }

    @Override
    public ApiVersionRange versions() {
        return VERSIONS;
    }

    @Override
    public DeleteTopicsRequestData parse(Readable request, short version) {
        return new DeleteTopicsRequestData(request, version);
    }

    @Override
    public void handle(DeleteTopicsRequestData request, Call call) {
        MetadataImage image = topics.metadata();
        ChangeBudget budget = new ChangeBudget(limits);
        List<CompletableFuture<DeletableTopicResult>> results = new ArrayList<>();
        for (Target target : targets(request, call, image)) {
            results.add(
                    ServiceFutures.settleChange(
                            () -> {
                                budget.take();
                                return topics.by(call.caller())
                                        .delete(target.existing(), target.expectedId());
                            },
                            done -> target.result(),
                            refusal ->
                                    target.result()
                                            .setErrorCode(refusal.code())
                                            .setErrorMessage(refusal.message())));
        }
        call.replyWhen(
                ServiceFutures.all(results)
                        .thenApply(deleted ->
                                new DeleteTopicsResponseData()
                                        .setResponses(
                                                new DeletableTopicResultCollection(
                                                        deleted.iterator()))));
    }

    private static List<Target> targets(
            DeleteTopicsRequestData request, Call call, MetadataImage image) {
        Caller caller = call.caller();
        // An answer has both name and id, so what the caller may not see is not looked up.
        Predicate<TopicImage> seen =
                topic -> caller.isGrantedOnCluster(Operation.DELETE) || caller.sees(topic.name());
        List<Target> targets = new ArrayList<>();
        if (call.version() < FIRST_WITH_IDS) {
            request.topicNames().forEach(name -> targets.add(Target.byName(name, image, seen)));
        } else {
            request.topics().forEach(topic -> targets.add(Target.of(topic, image, seen)));
        }
        return targets;
    }

    /**
     * A topic as the client named it, completed from the metadata.
     *
     * @param name null when neither the client nor the metadata has one
     * @param id zero when unknown
     * @param both whether the client gave name and id
     * @param expectedId the id that the client gave; zero if it gave only a name
     */
    private record Target(@Nullable String name, TopicId id, boolean both, TopicId expectedId) {
        static Target byName(String name, MetadataImage image, Predicate<TopicImage> seen) {
            TopicId id = image.topic(name).filter(seen).map(TopicImage::id).orElse(TopicId.ZERO);
            return new Target(name, id, false, TopicId.ZERO);
        }

        static Target of(DeleteTopicState topic, MetadataImage image, Predicate<TopicImage> seen) {
            TopicId id = TopicIds.of(topic.topicId());
            if (id.equals(TopicId.ZERO)) {
                return topic.name() == null
                        ? new Target(null, id, false, id)
                        : byName(topic.name(), image, seen);
            }
            String name = image.topic(id).filter(seen).map(TopicImage::name).orElse(null);
            return topic.name() == null
                    ? new Target(name, id, false, id)
                    : new Target(topic.name(), id, true, id);
        }

        /** The name to delete; the service checks whether the topic exists. */
        String existing() {
            if (both) {
                throw new MlogException(
                        ErrorCode.INVALID_REQUEST,
                        "specify topic '" + name + "' or its id " + id + ", not both");
            }
            if (name == null && id.equals(TopicId.ZERO)) {
                throw new MlogException(ErrorCode.INVALID_REQUEST, "specify a topic's name or id");
            }
            if (name == null) {
                throw new MlogException(ErrorCode.UNKNOWN_TOPIC_ID, "no topic has the id " + id);
            }
            return name;
        }

        DeletableTopicResult result() {
            return new HashedByIdentity.DeletedTopic().setName(name).setTopicId(TopicIds.uuid(id));
        }
    }
}
