package io.mlog.groups.coordinator;

import io.mlog.model.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.coordinator.group.GroupCoordinator;

/**
 * Committed offsets of one or several groups: of the requested topics, or of all when these are
 * null.
 */
final class OffsetFetches {
    private static final long NO_OFFSET = -1;

    private final GroupCoordinator coordinator;
    private final GroupAdmission admission;
    private final Executor ownThreads;

    OffsetFetches(GroupCoordinator coordinator, GroupAdmission admission, Executor ownThreads) {
        this.ownThreads = ownThreads;
        this.admission = admission;
        this.coordinator = coordinator;
    }

    CompletableFuture<OffsetFetchResponseData> answer(
            OffsetFetchRequest message, CallerContext caller, TopicDirectory topics) {
        Fetch fetch = new Fetch(message, caller, topics);
        return Futures.all(message.groups().stream().map(fetch::group).toList())
                .thenApply(groups ->
                        new OffsetFetchResponse.Builder(groups).build(message.version()).data());
    }

    /** One request. */
    private final class Fetch {
        private final boolean byId;
        private final boolean requireStable;
        private final CallerContext caller;
        private final TopicDirectory topics;

        Fetch(OffsetFetchRequest message, CallerContext caller, TopicDirectory topics) {
            this.byId = OffsetFetchRequest.useTopicIds(message.version());
            this.requireStable = message.requireStable();
            this.caller = caller;
            this.topics = topics;
        }

        CompletableFuture<OffsetFetchResponseGroup> group(OffsetFetchRequestGroup group) {
            if (!caller.allowsOnGroup(Operation.DESCRIBE, group.groupId())) {
                return CompletableFuture.completedFuture(
                        OffsetFetchResponse.groupError(
                                group, Errors.GROUP_AUTHORIZATION_FAILED, caller.requestVersion()));
            }
            CompletableFuture<OffsetFetchResponseGroup> answer =
                    Futures.asked(() -> {
                        Set<String> hidden = admission.useOffsets(group.groupId());
                        return OffsetFetchRequest.requestAllOffsets(group)
                                ? all(group).thenApply(found -> without(hidden, found))
                                : named(group, hidden);
                    });
            return answer.exceptionally(e ->
                    OffsetFetchResponse.groupError(
                            group, Futures.error(e), caller.requestVersion()));
        }

        private CompletableFuture<OffsetFetchResponseGroup> all(OffsetFetchRequestGroup group) {
            return fetch(group)
                    .thenApply(answer ->
                            answer.setTopics(
                                    answer.topics().stream()
                                            .filter(topic -> caller.access().sees(topic.name()))
                                            .toList()))
                    .thenApply(answer -> byId ? answer.setTopics(withIds(answer)) : answer);
        }

        /** A request for stable offsets waits for pending commits, and can be large. */
        private CompletableFuture<OffsetFetchResponseGroup> fetch(OffsetFetchRequestGroup group) {
            return coordinator
                    .fetchOffsets(caller, group, requireStable)
                    .thenApplyAsync(found -> found, ownThreads);
        }

        /** Leaves out deleted topics, which have no id for the answer. */
        private List<OffsetFetchResponseTopics> withIds(OffsetFetchResponseGroup answer) {
            List<OffsetFetchResponseTopics> known = new ArrayList<>();
            for (OffsetFetchResponseTopics topic : answer.topics()) {
                Uuid id = topics.id(topic.name());
                if (!id.equals(Uuid.ZERO_UUID)) {
                    known.add(topic.setTopicId(id));
                }
            }
            return known;
        }

        private CompletableFuture<OffsetFetchResponseGroup> named(
                OffsetFetchRequestGroup group, Set<String> hidden) {
            List<OffsetFetchRequestTopics> known = new ArrayList<>();
            List<OffsetFetchResponseTopics> refused = new ArrayList<>();
            for (OffsetFetchRequestTopics topic : group.topics()) {
                Optional<String> name =
                        byId ? topics.name(topic.topicId()) : Optional.of(topic.name());
                if (name.isEmpty()) {
                    refused.add(refused(topic, Errors.UNKNOWN_TOPIC_ID));
                } else if (!caller.allowsOnTopic(Operation.DESCRIBE, name.get())) {
                    refused.add(refused(topic, Errors.TOPIC_AUTHORIZATION_FAILED));
                } else if (hidden.contains(name.get())) {
                    refused.add(refused(topic, Errors.NONE));
                } else {
                    known.add(topic.setName(name.get()).setTopicId(topics.id(name.get())));
                }
            }
            return fetch(group.duplicate().setTopics(known))
                    .thenApply(answer -> {
                        if (answer.errorCode() == Errors.NONE.code()) {
                            answer.topics().addAll(refused);
                        }
                        return answer;
                    });
        }
    }

    /** Removes the topics with those names from the response. */
    static OffsetFetchResponseGroup without(Set<String> hidden, OffsetFetchResponseGroup answer) {
        return answer.setTopics(
                answer.topics().stream().filter(topic -> !hidden.contains(topic.name())).toList());
    }

    private static OffsetFetchResponseTopics refused(OffsetFetchRequestTopics topic, Errors error) {
        return new OffsetFetchResponseTopics()
                .setName(topic.name())
                .setTopicId(topic.topicId())
                .setPartitions(
                        topic.partitionIndexes().stream()
                                .map(partition ->
                                        new OffsetFetchResponsePartitions()
                                                .setPartitionIndex(partition)
                                                .setCommittedOffset(NO_OFFSET)
                                                .setMetadata(OffsetFetchResponse.NO_METADATA)
                                                .setErrorCode(error.code()))
                                .toList());
    }
}
