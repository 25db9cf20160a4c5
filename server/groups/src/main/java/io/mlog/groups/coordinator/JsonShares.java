package io.mlog.groups.coordinator;

import io.mlog.groups.embed.ShareStorage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.services.GroupDescription;
import io.mlog.services.GroupHeartbeat;
import io.mlog.services.GroupListing;
import io.mlog.services.GroupMembership;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Membership, start offsets and descriptions of share groups for the JSON RPC. */
final class JsonShares {
    private static final String SHARE = "share";
    private static final short VERSION = 1;

    private final ShareStorage storage;
    private final ShareHeartbeats heartbeats;
    private final GroupAdmission admission;
    private final ShareStates states;

    JsonShares(
            ShareStorage storage,
            ShareHeartbeats heartbeats,
            GroupAdmission admission,
            ShareStates states) {
        this.storage = storage;
        this.heartbeats = heartbeats;
        this.admission = admission;
        this.states = states;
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
                    admission.ledgerOf(group);
                    return states.startOffsets(group);
                });
    }

    private <R> CompletableFuture<R> ask(String group, Supplier<CompletableFuture<R>> request) {
        Optional<String> unavailable = storage.unavailable();
        if (unavailable.isPresent()) {
            return CompletableFuture.failedFuture(
                    new MlogException(ErrorCode.UNSUPPORTED_VERSION, unavailable.get()));
        }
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
