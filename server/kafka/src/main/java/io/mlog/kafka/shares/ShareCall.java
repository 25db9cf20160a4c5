package io.mlog.kafka.shares;

import io.mlog.core.access.AccessImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.Refusal;
import io.mlog.kafka.api.ServiceFutures;
import io.mlog.kafka.api.TopicIds;
import io.mlog.kafka.shares.ShareRequest.PartitionKey;
import io.mlog.kafka.shares.ShareSessions.Member;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.model.TopicPartition;
import io.mlog.services.Services;
import io.mlog.services.security.Caller;
import io.mlog.services.security.Login;
import io.mlog.services.shares.Acknowledgement;
import io.mlog.services.shares.ShareService;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** What ShareFetch and ShareAcknowledge have in common: permissions, names and acknowledgements. */
final class ShareCall {
    /** Kafka's limit, which is the length of a UUID. */
    private static final int MAX_MEMBER_ID_LENGTH = 36;

    private final ShareRequest request;
    private final Call call;
    private final Member member;
    private final ShareService shares;
    private final MetadataImage image;
    private final Map<String, Boolean> readable = new HashMap<>();

    /** The last topic that was found readable. A topic's partitions usually follow each other. */
    private @Nullable TopicImage lastTopic;

    private Uuid lastTopicId = Uuid.ZERO_UUID;
    private volatile boolean revoked;
    private volatile AccessImage checked;
    private volatile Caller checkedFor;

    /** The result of a partition's acknowledgements; empty if they are stored. */
    record Outcome(PartitionKey key, Optional<Refusal> refusal) {}

    /** Checks the request as a whole; throws Kafka's {@code ApiException} if it is rejected. */
    ShareCall(ShareRequest request, Call call, Services services) {
        String group = request.group();
        String memberId = request.memberId();
        if (group == null) {
            throw Errors.INVALID_REQUEST.exception("the group ID is null");
        }
        if (!call.caller().check(Operation.READ, ResourceType.GROUP, group)) {
            throw Errors.GROUP_AUTHORIZATION_FAILED.exception();
        }
        if (group.isEmpty()
                || memberId == null
                || memberId.isEmpty()
                || memberId.length() > MAX_MEMBER_ID_LENGTH) {
            throw Errors.INVALID_REQUEST.exception(
                    "the group ID must not be empty, and the member ID must have 1 to %d characters"
                            .formatted(MAX_MEMBER_ID_LENGTH));
        }
        this.request = request;
        this.call = call;
        this.checked = call.checkedAccess();
        this.checkedFor = call.checkedCaller();
        this.member = new Member(group, memberId);
        this.image = services.topics().metadata();
        try {
            this.shares = services.shares().get();
        } catch (MlogException e) {
            // After this error clients report their acknowledgements as failed, and start again.
            throw (e.code().retriable()
                            ? Errors.SHARE_SESSION_NOT_FOUND
                            : Errors.forCode(e.code().kafkaCode()))
                    .exception(e.reason());
        }
    }

    Member member() {
        return member;
    }

    ShareService shares() {
        return shares;
    }

    /**
     * The name of a partition that the client may read; otherwise throws {@link MlogException}. The
     * messages name nothing, because a response may repeat them for each of its entries.
     */
    TopicPartition resolve(PartitionKey key) {
        if (lastTopic == null || !key.topicId().equals(lastTopicId)) {
            lastTopic = readableTopic(key.topicId());
            lastTopicId = key.topicId();
        }
        if (!key.isIn(lastTopic)) {
            throw new MlogException(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "the topic has no such partition");
        }
        return new TopicPartition(lastTopic.name(), key.partition());
    }

    /** The reverse of {@link #resolve}. Any thread. */
    PartitionKey keyOf(TopicPartition name) {
        return new PartitionKey(
                TopicIds.uuid(image.topic(name.topic()).orElseThrow().id()), name.partition());
    }

    private TopicImage readableTopic(Uuid id) {
        TopicImage topic =
                image.topic(TopicIds.of(id))
                        .orElseThrow(() ->
                                new MlogException(
                                        ErrorCode.UNKNOWN_TOPIC_ID,
                                        "there is no topic with this ID"));
        if (!readable.computeIfAbsent(
                topic.name(), name -> call.allowsOnTopic(Operation.READ, name))) {
            throw new MlogException(
                    ErrorCode.TOPIC_AUTHORIZATION_FAILED,
                    Errors.TOPIC_AUTHORIZATION_FAILED.message());
        }
        return topic;
    }

    /** Whether a fetch that was allowed to read these partitions still is. Any thread. */
    boolean isStillAllowed(List<TopicPartition> partitions) {
        Login login = call.connection().login();
        if (!revoked && login.needsRecheck(checked, checkedFor)) {
            AccessImage current = login.access();
            Caller caller = login.caller();
            if (mayRead(partitions)) {
                checked = current;
                checkedFor = caller;
            } else {
                revoked = true;
            }
        }
        return !revoked;
    }

    private boolean mayRead(List<TopicPartition> partitions) {
        return call.isAuthenticated()
                && call.caller().check(Operation.READ, ResourceType.GROUP, member.group())
                && partitions.stream()
                        .map(TopicPartition::topic)
                        .distinct()
                        .allMatch(topic -> call.allowsOnTopic(Operation.READ, topic));
    }

    /** Starts all acknowledgements of the request; the future never fails. */
    CompletableFuture<List<Outcome>> acknowledge() {
        List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
        request.partitions()
                .forEach((key, all) -> {
                    if (!all.isEmpty()) {
                        outcomes.add(
                                ServiceFutures.settle(
                                        () -> acknowledge(resolve(key), all),
                                        _ -> new Outcome(key, Optional.empty()),
                                        refusal -> new Outcome(key, Optional.of(refusal))));
                    }
                });
        return ServiceFutures.all(outcomes);
    }

    private CompletableFuture<Void> acknowledge(
            TopicPartition partition, List<Acknowledgement> all) {
        if (!request.renews()
                && all.stream().anyMatch(each -> each.types().contains(Acknowledgement.RENEW))) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "the request renews a lock, but does not set IsRenewAck");
        }
        return shares.acknowledge(member.group(), member.id(), partition, all, true);
    }
}
