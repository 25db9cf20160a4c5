package io.mlog.groups.coordinator;

import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.services.groups.GroupCaller;
import io.mlog.services.groups.GroupCommit;
import io.mlog.services.groups.GroupDescription;
import io.mlog.services.groups.GroupHeartbeat;
import io.mlog.services.groups.GroupListing;
import io.mlog.services.groups.GroupMembership;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Membership, start offsets and descriptions of share groups for the JSON RPC. */
final class JsonShares {
    private static final String SHARE = "share";
    private static final short VERSION = 1;
    private static final short OFFSETS_VERSION = 0;

    private final ShareHeartbeats heartbeats;
    private final GroupAdmission admission;
    private final ShareStates states;
    private final ShareOffsets offsets;

    JsonShares(
            ShareHeartbeats heartbeats,
            GroupAdmission admission,
            ShareStates states,
            ShareOffsets offsets) {
        this.heartbeats = heartbeats;
        this.admission = admission;
        this.states = states;
        this.offsets = offsets;
    }

    CompletableFuture<GroupMembership> heartbeat(GroupHeartbeat heartbeat, TopicDirectory topics) {
        CallerContext caller =
                new CallerContext(heartbeat.caller(), ApiKeys.SHARE_GROUP_HEARTBEAT.id, VERSION);
        ShareGroupHeartbeatRequestData request =
                new ShareGroupHeartbeatRequestData()
                        .setGroupId(heartbeat.group())
                        .setMemberId(heartbeat.memberId())
                        .setMemberEpoch(heartbeat.memberEpoch())
                        .setSubscribedTopicNames(heartbeat.topics().orElse(null));
        return ask(heartbeat.group(), () -> heartbeats.answer(request, caller, topics))
                .thenApply(response -> membership(heartbeat, response, topics));
    }

    private static GroupMembership membership(
            GroupHeartbeat heartbeat,
            ShareGroupHeartbeatResponseData response,
            TopicDirectory topics) {
        if (response.errorCode() != Errors.NONE.code()) {
            throw Refusals.of(
                    Errors.forCode(response.errorCode()),
                    heartbeat.group(),
                    "heartbeat of member %s in epoch %d"
                            .formatted(heartbeat.memberId(), heartbeat.memberEpoch()),
                    response.errorMessage());
        }
        return new GroupMembership(
                heartbeat.memberId(),
                response.memberEpoch(),
                response.heartbeatIntervalMs(),
                Optional.ofNullable(response.assignment())
                        .map(assignment -> partitions(assignment, topics)));
    }

    private static List<TopicPartition> partitions(
            ShareGroupHeartbeatResponseData.Assignment assignment, TopicDirectory topics) {
        return assignment.topicPartitions().stream()
                .flatMap(topic ->
                        topics.name(topic.topicId()).stream()
                                .flatMap(name -> partitions(name, topic.partitions())))
                .toList();
    }

    private static Stream<TopicPartition> partitions(String topic, List<Integer> partitions) {
        return partitions.stream().sorted().map(partition -> new TopicPartition(topic, partition));
    }

    /** Empty for a group that does not exist or is not a share group. */
    CompletableFuture<Map<TopicPartition, Long>> offsets(String group) {
        return ask(
                group,
                () -> {
                    admission.useOffsets(group);
                    return states.startOffsets(group);
                });
    }

    CompletableFuture<Void> setOffsets(GroupCommit change, TopicDirectory topics) {
        String group = change.group();
        var request = new AlterShareGroupOffsetsRequestData().setGroupId(group);
        new TreeMap<>(change.offsets())
                .forEach((partition, offset) -> {
                    var topic = request.topics().find(partition.topic());
                    if (topic == null) {
                        topic =
                                new AlterShareGroupOffsetsRequestTopic()
                                        .setTopicName(partition.topic());
                        request.topics().add(topic);
                    }
                    topic.partitions()
                            .add(
                                    new AlterShareGroupOffsetsRequestPartition()
                                            .setPartitionIndex(partition.partition())
                                            .setStartOffset(offset));
                });
        var caller =
                new CallerContext(
                        change.caller(), ApiKeys.ALTER_SHARE_GROUP_OFFSETS.id, OFFSETS_VERSION);
        return ask(group, () -> offsets.alter(request, caller, topics))
                .thenAccept(response -> {
                    check(group, response.errorCode(), response.errorMessage());
                    for (var topic : response.responses()) {
                        topic.partitions()
                                .forEach(each ->
                                        check(group, each.errorCode(), each.errorMessage()));
                    }
                });
    }

    CompletableFuture<Void> deleteOffsets(String group, String topic, GroupCaller sender) {
        var request = new DeleteShareGroupOffsetsRequestData().setGroupId(group);
        request.topics().add(new DeleteShareGroupOffsetsRequestTopic().setTopicName(topic));
        var caller =
                new CallerContext(sender, ApiKeys.DELETE_SHARE_GROUP_OFFSETS.id, OFFSETS_VERSION);
        return ask(group, () -> offsets.delete(request, caller))
                .thenAccept(response -> {
                    check(group, response.errorCode(), response.errorMessage());
                    for (var result : response.responses()) {
                        // The coordinator returns this error if the group has no offsets in the
                        // topic.
                        if (result.errorCode() != Errors.UNKNOWN_TOPIC_OR_PARTITION.code()) {
                            check(group, result.errorCode(), result.errorMessage());
                        }
                    }
                });
    }

    private static void check(String group, short error, @Nullable String message) {
        if (error != Errors.NONE.code()) {
            throw Refusals.of(Errors.forCode(error), group, "changing the start offsets", message);
        }
    }

    private <R> CompletableFuture<R> ask(String group, Supplier<CompletableFuture<R>> request) {
        return Futures.asked(request)
                .exceptionally(failure -> {
                    throw MlogException.causeOf(failure) instanceof MlogException own
                            ? own
                            : Refusals.of(Futures.error(failure), group);
                });
    }

    static GroupDescription description(DescribedGroup group) {
        return new GroupDescription(
                new GroupListing(group.groupId(), SHARE, SHARE, group.groupState()),
                group.groupEpoch(),
                group.assignorName(),
                group.members().stream().map(JsonShares::member).toList());
    }

    private static GroupDescription.Member member(ShareGroupDescribeResponseData.Member member) {
        return new GroupDescription.Member(
                member.memberId(),
                "",
                member.clientId(),
                JournalRecorder.host(member.clientHost()),
                member.memberEpoch(),
                member.assignment().topicPartitions().stream()
                        .flatMap(topic -> partitions(topic.topicName(), topic.partitions()))
                        .toList());
    }
}
