package io.mlog.groups.coordinator;

import io.mlog.groups.api.ParsedRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ConsumerGroupDescribeRequest;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.common.requests.DeleteGroupsRequest;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.HeartbeatRequest;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.JoinGroupResponse;
import org.apache.kafka.common.requests.LeaveGroupRequest;
import org.apache.kafka.common.requests.LeaveGroupResponse;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetDeleteRequest;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.StreamsGroupDescribeRequest;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;
import org.apache.kafka.common.requests.SyncGroupRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.coordinator.group.GroupCoordinator;

/**
 * The coordinator's answers to requests of Kafka's protocol, in the format of each request's
 * version. Any thread; no state.
 */
final class GroupAnswers {
    private final Descriptions descriptions;
    private final JournaledRequests requests;
    private final OffsetCommits commits;
    private final TransactionalOffsets transactional;
    private final OffsetFetches fetches;
    private final Deletions deletions;
    private final StreamsHeartbeats streams;
    private final ShareAnswers shares;

    GroupAnswers(
            GroupCoordinator coordinator,
            JournaledRequests requests,
            GroupAdmission admission,
            Descriptions descriptions,
            Deletions deletions,
            StreamsHeartbeats streams,
            ShareAnswers shares,
            Executor ownThreads) {
        this.shares = shares;
        this.descriptions = descriptions;
        this.requests = requests;
        this.streams = streams;
        this.deletions = deletions;
        commits = new OffsetCommits(requests, admission);
        transactional = new TransactionalOffsets(coordinator, admission);
        fetches = new OffsetFetches(coordinator, admission, ownThreads);
    }

    /** The answer; the future never fails. */
    CompletableFuture<? extends ApiMessage> answer(ParsedRequest request, TopicDirectory topics) {
        CallerContext caller =
                new CallerContext(
                        request.caller(), request.message().apiKey().id, request.version());
        return Futures.asked(() -> ask(request, caller, topics))
                .handle((answer, failure) ->
                        failure == null ? answer : request.refusal(Futures.error(failure)));
    }

    private CompletableFuture<? extends ApiMessage> ask(
            ParsedRequest request, CallerContext caller, TopicDirectory topics) {
        Errors denied = GroupAccess.refusal(request.message(), caller);
        if (denied != Errors.NONE) {
            return CompletableFuture.completedFuture(request.refusal(denied));
        }
        return switch (request.message()) {
            case OffsetCommitRequest commit -> commits.answer(commit, caller, topics, _ -> {});
            case TxnOffsetCommitRequest commit -> transactional.answer(commit, caller, topics);
            case HeartbeatRequest heartbeat -> requests.heartbeat(heartbeat.data(), caller);
            case ConsumerGroupHeartbeatRequest heartbeat ->
                    requests.heartbeat(heartbeat.data(), caller);
            case StreamsGroupHeartbeatRequest heartbeat -> streams.answer(heartbeat.data(), caller);
            case OffsetFetchRequest fetch -> fetches.answer(fetch, caller, topics);
            case JoinGroupRequest join -> join(join, caller);
            case SyncGroupRequest sync -> sync(sync, caller);
            case LeaveGroupRequest leave ->
                    requests.leave(leave.normalizedData(), caller)
                            .thenApply(
                                    left -> new LeaveGroupResponse(left, leave.version()).data());
            case ListGroupsRequest list -> descriptions.list(list.data(), caller);
            case DescribeGroupsRequest describe -> descriptions.classic(describe.data(), caller);
            case ConsumerGroupDescribeRequest describe ->
                    descriptions.consumer(describe.data(), caller);
            case StreamsGroupDescribeRequest describe ->
                    descriptions.streams(describe.data(), caller);
            case DeleteGroupsRequest delete ->
                    deletions.groups(delete.data().groupsNames(), caller);
            case OffsetDeleteRequest delete -> deletions.offsets(delete.data(), caller, topics);
            default -> shares.answer(request, caller, topics);
        };
    }

    private CompletableFuture<? extends ApiMessage> join(
            JoinGroupRequest join, CallerContext caller) {
        return requests.join(join.data(), caller)
                .thenApply(joined -> new JoinGroupResponse(joined, join.version()).data());
    }

    private CompletableFuture<? extends ApiMessage> sync(
            SyncGroupRequest sync, CallerContext caller) {
        if (!sync.areMandatoryProtocolTypeAndNamePresent()) {
            return CompletableFuture.completedFuture(
                    new SyncGroupResponseData()
                            .setErrorCode(Errors.INCONSISTENT_GROUP_PROTOCOL.code()));
        }
        return requests.sync(sync.data(), caller);
    }
}
