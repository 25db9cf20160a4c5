package io.mlog.rpc;

import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeShareOffsets;
import io.mlog.protocol.ShareGroupHeartbeat;
import io.mlog.services.Services;
import io.mlog.services.groups.GroupHeartbeat;
import io.mlog.services.security.Caller;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The requests that the coordinator of a share group serves. */
final class ShareGroupHandler {
    private final Services services;
    private final GroupAnswers groups;
    private final NewShareGroups newGroups;

    ShareGroupHandler(Services services, NewShareGroups newGroups) {
        this.newGroups = newGroups;
        this.services = services;
        this.groups = new GroupAnswers(services);
    }

    void heartbeat(ShareGroupHeartbeat.Request request, Call call) {
        GroupHeartbeat heartbeat =
                new GroupHeartbeat(
                        request.group(),
                        request.memberId(),
                        request.memberEpoch(),
                        -1,
                        request.topics(),
                        Optional.empty(),
                        call.groupCaller());
        // Only a member that joins can create the group.
        List<String> joined =
                request.memberEpoch() == 0 ? request.topics().orElseThrow() : List.of();
        groups.answerWhenDone(
                call,
                request.group(),
                newGroups
                        .prepare(call.caller(), request.group(), joined)
                        .thenCompose(_ -> services.groups().shareHeartbeat(heartbeat)),
                membership ->
                        new ShareGroupHeartbeat.Response(
                                membership.memberEpoch(),
                                membership.heartbeatIntervalMs(),
                                membership.assignment()));
    }

    void offsets(DescribeShareOffsets.Request request, Call call) {
        groups.answerWhenDone(
                call,
                request.group(),
                services.groups().shareOffsets(request.group()),
                offsets -> visible(offsets, call.caller()));
    }

    private static DescribeShareOffsets.Response visible(
            Map<TopicPartition, Long> offsets, Caller caller) {
        return new DescribeShareOffsets.Response(
                offsets.entrySet().stream()
                        .filter(each -> caller.sees(each.getKey().topic()))
                        .sorted(Map.Entry.comparingByKey())
                        .map(each ->
                                new DescribeShareOffsets.StartOffset(
                                        each.getKey().topic(),
                                        each.getKey().partition(),
                                        each.getValue()))
                        .toList());
    }
}
