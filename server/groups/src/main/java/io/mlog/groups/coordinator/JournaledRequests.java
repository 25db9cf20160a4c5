package io.mlog.groups.coordinator;

import io.mlog.groups.journal.GroupJournal;
import io.mlog.groups.journal.OffsetTable;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResultCollection;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupResponseData.MemberResponse;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.coordinator.group.streams.StreamsGroupHeartbeatResult;
import org.jspecify.annotations.Nullable;

/**
 * Passes requests that change a group to the coordinator, and first their reasons to the journal,
 * so that these are known before the resulting records. Any thread; no state.
 */
final class JournaledRequests {
    private static final int LEAVE_EPOCH = -1;
    private static final int NO_GENERATION = -1;

    private final GroupCoordinator coordinator;
    private final GroupJournal journal;
    private final GroupAdmission admission;
    private final MemberAdmission members;
    private final ShareAdmission shares;
    private final Supplier<TopicDirectory> topics;

    JournaledRequests(
            GroupCoordinator coordinator,
            GroupJournal journal,
            GroupAdmission admission,
            ShareAdmission shares,
            Supplier<TopicDirectory> topics) {
        this.shares = shares;
        this.topics = topics;
        this.admission = admission;
        this.members = new MemberAdmission(coordinator, admission, topics);
        this.coordinator = coordinator;
        this.journal = journal;
    }

    CompletableFuture<JoinGroupResponseData> join(
            JoinGroupRequestData request, CallerContext caller) {
        journal.seen(request.groupId(), request.memberId());
        String reason = reason(request);
        if (!request.memberId().isEmpty() && !reason.isEmpty()) {
            journal.joins(
                    request.groupId(),
                    "member " + request.memberId() + " (" + described(caller) + ")",
                    reason);
        }
        return members.join(request, caller);
    }

    /**
     * The reason for joining; a second attempt, because the member first needed an id, has none.
     */
    private static String reason(JoinGroupRequestData request) {
        String reason = text(request.reason());
        return reason.contains("MemberIdRequired") ? "" : reason;
    }

    CompletableFuture<SyncGroupResponseData> sync(
            SyncGroupRequestData request, CallerContext caller) {
        journal.seen(request.groupId(), request.memberId());
        return members.sync(request, caller);
    }

    CompletableFuture<HeartbeatResponseData> heartbeat(
            HeartbeatRequestData request, CallerContext caller) {
        journal.seen(request.groupId(), request.memberId());
        return members.heartbeat(request, caller);
    }

    CompletableFuture<ConsumerGroupHeartbeatResponseData> heartbeat(
            ConsumerGroupHeartbeatRequestData request, CallerContext caller) {
        beats(request.groupId(), request.memberId(), request.memberEpoch(), request.instanceId());
        return members.heartbeat(request, caller)
                .thenApply(answer ->
                        answer.setErrorCode(
                                forMovedMember(request.memberEpoch(), answer.errorCode())))
                .whenComplete((answer, failure) -> {
                    if (request.memberEpoch() == LEAVE_EPOCH) {
                        journal.leaveAnswered(
                                request.groupId(),
                                request.memberId(),
                                text(request.instanceId()),
                                failure == null && answer.errorCode() == Errors.NONE.code());
                    }
                });
    }

    CompletableFuture<StreamsGroupHeartbeatResult> heartbeat(
            StreamsGroupHeartbeatRequestData request, CallerContext caller) {
        beats(request.groupId(), request.memberId(), request.memberEpoch(), request.instanceId());
        return members.heartbeat(request, caller)
                .thenApply(answer -> {
                    answer.data()
                            .setErrorCode(
                                    forMovedMember(
                                            request.memberEpoch(), answer.data().errorCode()));
                    return answer;
                })
                .whenComplete((answer, failure) -> {
                    if (request.memberEpoch() == LEAVE_EPOCH) {
                        journal.leaveAnswered(
                                request.groupId(),
                                request.memberId(),
                                text(request.instanceId()),
                                failure == null && answer.data().errorCode() == Errors.NONE.code());
                    }
                });
    }

    CompletableFuture<ShareGroupHeartbeatResponseData> heartbeat(
            ShareGroupHeartbeatRequestData request, CallerContext caller) {
        beats(request.groupId(), request.memberId(), request.memberEpoch(), null);
        return shares.heartbeat(request, caller)
                .thenApply(answer ->
                        answer.setErrorCode(
                                forMovedMember(request.memberEpoch(), answer.errorCode())))
                .whenComplete((answer, failure) -> {
                    if (request.memberEpoch() == LEAVE_EPOCH) {
                        journal.leaveAnswered(
                                request.groupId(),
                                request.memberId(),
                                "",
                                failure == null && answer.errorCode() == Errors.NONE.code());
                    }
                });
    }

    /**
     * A member that joined on the source of a link finds no group of its type here. Java clients
     * stop at GROUP_ID_NOT_FOUND, but join again after UNKNOWN_MEMBER_ID.
     */
    private short forMovedMember(int memberEpoch, short error) {
        return memberEpoch > 0
                        && error == Errors.GROUP_ID_NOT_FOUND.code()
                        && topics.get().isLinked()
                ? Errors.UNKNOWN_MEMBER_ID.code()
                : error;
    }

    private void beats(String group, String member, int epoch, @Nullable String instance) {
        if (epoch == LEAVE_EPOCH) {
            journal.leaves(group, member, text(instance), "");
        } else {
            journal.seen(group, member);
        }
    }

    CompletableFuture<LeaveGroupResponseData> leave(
            LeaveGroupRequestData request, CallerContext caller) {
        admission.ledgerOf(request.groupId());
        for (MemberIdentity member : request.members()) {
            journal.leaves(
                    request.groupId(),
                    member.memberId(),
                    text(member.groupInstanceId()),
                    text(member.reason()));
        }
        return coordinator
                .leaveGroup(caller, request)
                .whenComplete((answer, failure) -> leaveAnswered(request, answer));
    }

    private void leaveAnswered(
            LeaveGroupRequestData request, @Nullable LeaveGroupResponseData answer) {
        if (answer == null || answer.errorCode() != Errors.NONE.code()) {
            request.members()
                    .forEach(member ->
                            journal.leaveAnswered(
                                    request.groupId(),
                                    member.memberId(),
                                    text(member.groupInstanceId()),
                                    false));
            return;
        }
        for (MemberResponse member : answer.members()) {
            journal.leaveAnswered(
                    request.groupId(),
                    member.memberId(),
                    text(member.groupInstanceId()),
                    member.errorCode() == Errors.NONE.code());
        }
    }

    CompletableFuture<OffsetCommitResponseData> commit(
            OffsetCommitRequestData request, CallerContext caller) {
        boolean byHand =
                request.memberId().isEmpty()
                        && request.generationIdOrMemberEpoch() == NO_GENERATION;
        if ((byHand && journal.knows(request.groupId())) || setsBack(request)) {
            journal.acts(request.groupId(), described(caller), byHand);
        }
        return coordinator.commitOffsets(caller, request, BufferSupplier.NO_CACHING);
    }

    private boolean setsBack(OffsetCommitRequestData request) {
        OffsetTable offsets = journal.offsets(request.groupId());
        return request.topics().stream()
                .anyMatch(topic ->
                        topic.partitions().stream()
                                .anyMatch(partition ->
                                        partition.committedOffset()
                                                < offsets.offset(
                                                        request.groupId(),
                                                        topic.name(),
                                                        partition.partitionIndex())));
    }

    CompletableFuture<OffsetDeleteResponseData> deleteOffsets(
            OffsetDeleteRequestData request, CallerContext caller) {
        admission.useOffsets(request.groupId());
        journal.acts(request.groupId(), described(caller), true);
        return coordinator.deleteOffsets(caller, request, BufferSupplier.NO_CACHING);
    }

    CompletableFuture<DeletableGroupResultCollection> deleteGroups(
            List<String> groups, CallerContext caller) {
        groups.forEach(group -> journal.acts(group, described(caller), true));
        return coordinator.deleteGroups(caller, groups, BufferSupplier.NO_CACHING);
    }

    static String described(CallerContext caller) {
        return caller.isOurselves()
                ? "an mlog client"
                : "client " + caller.clientId() + " at " + caller.caller().host();
    }

    private static String text(@Nullable String value) {
        return value == null ? "" : value;
    }
}
