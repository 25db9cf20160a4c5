package io.mlog.groups.coordinator;

import io.mlog.groups.embed.ShareStorage;
import io.mlog.groups.journal.GroupJournal;
import io.mlog.model.OffsetGap;
import io.mlog.model.Operation;
import io.mlog.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData.DeleteShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsRequest;
import org.apache.kafka.coordinator.group.GroupCoordinator;

/**
 * Describes, resets and deletes the start offsets of share groups, in the topics that the caller
 * has permissions for. Any thread; no state.
 */
final class ShareOffsets {
    private static final Errors TOPIC_DENIED = Errors.TOPIC_AUTHORIZATION_FAILED;

    private final GroupCoordinator coordinator;
    private final ShareStorage storage;
    private final GroupAdmission admission;
    private final ShareAdmission growth;
    private final NewShareTopics newTopics;
    private final GroupJournal journal;

    ShareOffsets(
            GroupCoordinator coordinator,
            ShareStorage storage,
            GroupAdmission admission,
            ShareAdmission growth,
            NewShareTopics newTopics,
            GroupJournal journal) {
        this.coordinator = coordinator;
        this.storage = storage;
        this.admission = admission;
        this.growth = growth;
        this.newTopics = newTopics;
        this.journal = journal;
    }

    CompletableFuture<DescribeShareGroupOffsetsResponseData> describe(
            DescribeShareGroupOffsetsRequestData request, CallerContext caller) {
        List<CompletableFuture<DescribeShareGroupOffsetsResponseGroup>> groups = new ArrayList<>();
        for (DescribeShareGroupOffsetsRequestGroup group : request.groups()) {
            groups.add(
                    Futures.asked(() -> describe(group, caller))
                            .thenApply(this::withoutGaps)
                            .exceptionally(failure ->
                                    DescribeShareGroupOffsetsRequest.getErrorDescribedGroup(
                                            group.groupId(), Futures.error(failure))));
        }
        return Futures.all(groups)
                .thenApply(new DescribeShareGroupOffsetsResponseData()::setGroups);
    }

    private CompletableFuture<DescribeShareGroupOffsetsResponseGroup> describe(
            DescribeShareGroupOffsetsRequestGroup request, CallerContext caller) {
        if (!caller.allowsOnGroup(Operation.DESCRIBE, request.groupId())) {
            throw Errors.GROUP_AUTHORIZATION_FAILED.exception();
        }
        Set<String> hidden = admission.useOffsets(request.groupId());
        if (request.topics() != null) {
            return describeNamed(request, caller);
        }
        return coordinator
                .describeShareGroupAllOffsets(caller, request)
                .thenApply(all ->
                        all.setTopics(
                                all.topics().stream()
                                        .filter(topic -> !hidden.contains(topic.topicName()))
                                        .filter(topic -> caller.access().sees(topic.topicName()))
                                        .toList()));
    }

    private CompletableFuture<DescribeShareGroupOffsetsResponseGroup> describeNamed(
            DescribeShareGroupOffsetsRequestGroup request, CallerContext caller) {
        DescribeShareGroupOffsetsRequestGroup allowed =
                new DescribeShareGroupOffsetsRequestGroup().setGroupId(request.groupId());
        List<DescribeShareGroupOffsetsResponseTopic> denied = new ArrayList<>();
        for (DescribeShareGroupOffsetsRequestTopic topic : request.topics()) {
            if (caller.allowsOnTopic(Operation.DESCRIBE, topic.topicName())) {
                allowed.topics().add(topic);
            } else {
                denied.add(denied(topic));
            }
        }
        return coordinator
                .describeShareGroupOffsets(caller, allowed)
                .thenApply(found ->
                        found.errorCode() == Errors.NONE.code()
                                ? found.setTopics(concat(found.topics(), denied))
                                : found);
    }

    /** Kafka's lag counts every offset up to the high watermark, which is above all gaps. */
    private DescribeShareGroupOffsetsResponseGroup withoutGaps(
            DescribeShareGroupOffsetsResponseGroup group) {
        for (DescribeShareGroupOffsetsResponseTopic topic : group.topics()) {
            for (DescribeShareGroupOffsetsResponsePartition each : topic.partitions()) {
                if (each.lag() > 0) {
                    List<OffsetGap> gaps =
                            storage.gaps(
                                    new TopicPartition(topic.topicName(), each.partitionIndex()));
                    long skipped = OffsetGap.skipped(gaps, each.startOffset(), Long.MAX_VALUE);
                    each.setLag(Math.max(0, each.lag() - skipped));
                }
            }
        }
        return group;
    }

    private static DescribeShareGroupOffsetsResponseTopic denied(
            DescribeShareGroupOffsetsRequestTopic topic) {
        return new DescribeShareGroupOffsetsResponseTopic()
                .setTopicName(topic.topicName())
                .setPartitions(
                        topic.partitions().stream()
                                .map(partition ->
                                        new DescribeShareGroupOffsetsResponsePartition()
                                                .setPartitionIndex(partition)
                                                .setStartOffset(ShareStates.NO_START_OFFSET)
                                                .setErrorCode(TOPIC_DENIED.code())
                                                .setErrorMessage(TOPIC_DENIED.message()))
                                .toList());
    }

    /**
     * The coordinator gets only existing partitions, and no topic without any: it would record a
     * negative partition or an empty topic as initializing, and never finish that.
     */
    CompletableFuture<AlterShareGroupOffsetsResponseData> alter(
            AlterShareGroupOffsetsRequestData request,
            CallerContext caller,
            TopicDirectory topics) {
        var asked = lastOffsets(request);
        AlterShareGroupOffsetsResponse.Builder response =
                new AlterShareGroupOffsetsResponse.Builder();
        AlterShareGroupOffsetsRequestData valid =
                new AlterShareGroupOffsetsRequestData().setGroupId(request.groupId());
        asked.forEach((name, partitions) -> {
            AlterShareGroupOffsetsRequestTopic topic =
                    valid(name, partitions.values(), caller, topics, response);
            if (!topic.partitions().isEmpty()) {
                valid.topics().add(topic);
            }
        });
        Optional<String> denial =
                newTopics.denial(
                        caller,
                        request.groupId(),
                        valid.topics().stream()
                                .map(AlterShareGroupOffsetsRequestTopic::topicName)
                                .toList());
        if (denial.isPresent()) {
            return CompletableFuture.completedFuture(
                    AlterShareGroupOffsetsRequest.getErrorResponseData(TOPIC_DENIED, denial.get()));
        }
        return growth.alter(valid, caller)
                .thenApply(altered -> {
                    if (altered.errorCode() != Errors.NONE.code()) {
                        return AlterShareGroupOffsetsRequest.getErrorResponseData(
                                Errors.forCode(altered.errorCode()), altered.errorMessage());
                    }
                    journal.startOffsetsChanged(
                            request.groupId(),
                            JournaledRequests.described(caller),
                            changes(asked, altered),
                            false);
                    Map<String, Uuid> ids = new HashMap<>();
                    altered.responses()
                            .forEach(topic -> ids.put(topic.topicName(), topic.topicId()));
                    return response.merge(altered, ids).build().data();
                });
    }

    /** The partitions that can be reset; the others are added to the response with their errors. */
    private static AlterShareGroupOffsetsRequestTopic valid(
            String name,
            Collection<AlterShareGroupOffsetsRequestPartition> partitions,
            CallerContext caller,
            TopicDirectory topics,
            AlterShareGroupOffsetsResponse.Builder response) {
        boolean allowed = caller.allowsOnTopic(Operation.READ, name);
        Map<String, Uuid> id = Map.of(name, allowed ? topics.id(name) : Uuid.ZERO_UUID);
        AlterShareGroupOffsetsRequestTopic topic =
                new AlterShareGroupOffsetsRequestTopic().setTopicName(name);
        for (AlterShareGroupOffsetsRequestPartition partition : partitions) {
            ApiError error = allowed ? check(name, partition, topics) : new ApiError(TOPIC_DENIED);
            if (error.isSuccess()) {
                topic.partitions()
                        .add(
                                partition
                                        .duplicate()
                                        .setStartOffset(
                                                ShareStates.markedAsReset(
                                                        partition.startOffset())));
            } else {
                response.addPartition(name, partition.partitionIndex(), id, error);
            }
        }
        return topic;
    }

    private static List<String> changes(
            Map<String, Map<Integer, AlterShareGroupOffsetsRequestPartition>> asked,
            AlterShareGroupOffsetsResponseData altered) {
        List<String> changes = new ArrayList<>();
        for (var topic : altered.responses()) {
            var partitions = asked.getOrDefault(topic.topicName(), Map.of());
            for (var result : topic.partitions()) {
                AlterShareGroupOffsetsRequestPartition set =
                        partitions.get(result.partitionIndex());
                if (set != null && result.errorCode() == Errors.NONE.code()) {
                    changes.add(
                            topic.topicName()
                                    + "-"
                                    + set.partitionIndex()
                                    + " to "
                                    + set.startOffset());
                }
            }
        }
        return changes;
    }

    /** If the request names a partition twice, the last offset counts. */
    private static Map<String, Map<Integer, AlterShareGroupOffsetsRequestPartition>> lastOffsets(
            AlterShareGroupOffsetsRequestData request) {
        Map<String, Map<Integer, AlterShareGroupOffsetsRequestPartition>> topics =
                new LinkedHashMap<>();
        for (AlterShareGroupOffsetsRequestTopic topic : request.topics()) {
            var partitions = topics.computeIfAbsent(topic.topicName(), _ -> new LinkedHashMap<>());
            topic.partitions().forEach(each -> partitions.put(each.partitionIndex(), each));
        }
        return topics;
    }

    private static ApiError check(
            String topic, AlterShareGroupOffsetsRequestPartition partition, TopicDirectory topics) {
        if (!topics.has(topic, partition.partitionIndex())) {
            return new ApiError(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
        return partition.startOffset() < ShareStates.NO_START_OFFSET
                ? new ApiError(
                        Errors.INVALID_REQUEST,
                        "the start offset is "
                                + partition.startOffset()
                                + "; it must be -1 or more")
                : ApiError.NONE;
    }

    CompletableFuture<DeleteShareGroupOffsetsResponseData> delete(
            DeleteShareGroupOffsetsRequestData request, CallerContext caller) {
        admission.useOffsets(request.groupId());
        DeleteShareGroupOffsetsRequestData allowed =
                new DeleteShareGroupOffsetsRequestData().setGroupId(request.groupId());
        List<DeleteShareGroupOffsetsResponseTopic> denied = new ArrayList<>();
        // For each repetition of a topic the coordinator would list all its partitions again.
        Set<String> seen = new HashSet<>();
        for (DeleteShareGroupOffsetsRequestTopic topic : request.topics()) {
            if (!seen.add(topic.topicName())) {
                continue;
            }
            if (caller.allowsOnTopic(Operation.READ, topic.topicName())) {
                allowed.topics().add(topic);
            } else {
                denied.add(
                        new DeleteShareGroupOffsetsResponseTopic()
                                .setTopicName(topic.topicName())
                                .setErrorCode(TOPIC_DENIED.code())
                                .setErrorMessage(TOPIC_DENIED.message()));
            }
        }
        return coordinator
                .deleteShareGroupOffsets(caller, allowed)
                .thenApply(deleted -> {
                    if (deleted.errorCode() != Errors.NONE.code()) {
                        return deleted;
                    }
                    deleted.setResponses(concat(denied, named(deleted.responses())));
                    journal.startOffsetsChanged(
                            request.groupId(),
                            JournaledRequests.described(caller),
                            changes(deleted),
                            true);
                    return deleted;
                });
    }

    private static List<String> changes(DeleteShareGroupOffsetsResponseData deleted) {
        return deleted.responses().stream()
                .filter(topic -> topic.errorCode() == Errors.NONE.code())
                .map(DeleteShareGroupOffsetsResponseTopic::topicName)
                .toList();
    }

    /**
     * The coordinator has no name for a topic that was deleted meanwhile; that cannot be encoded.
     */
    private static List<DeleteShareGroupOffsetsResponseTopic> named(
            List<DeleteShareGroupOffsetsResponseTopic> topics) {
        return topics.stream().filter(topic -> topic.topicName() != null).toList();
    }

    private static <T> List<T> concat(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
