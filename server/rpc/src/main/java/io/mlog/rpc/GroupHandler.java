package io.mlog.rpc;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DeleteGroup;
import io.mlog.protocol.DescribeGroup;
import io.mlog.protocol.GroupHeartbeat;
import io.mlog.protocol.ListGroups;
import io.mlog.services.Services;
import io.mlog.services.groups.CommittedOffset;
import io.mlog.services.groups.GroupDescription;
import io.mlog.services.groups.GroupEvent;
import io.mlog.services.groups.GroupListing;
import io.mlog.services.groups.GroupMembership;
import io.mlog.services.security.Caller;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** GroupHeartbeat, ListGroups, DescribeGroup and DeleteGroup. */
final class GroupHandler {
    private static final Pattern WORD = Pattern.compile("[\\w.-]+");
    private final Services services;
    private final GroupAnswers groups;

    GroupHandler(Services services) {
        this.services = services;
        this.groups = new GroupAnswers(services);
    }

    void addTo(RequestHandlers requests) {
        requests.on(GroupHeartbeat.Request.class, this::heartbeat)
                .on(ListGroups.Request.class, (_, call) -> list(call))
                .on(DescribeGroup.Request.class, this::describe)
                .on(DeleteGroup.Request.class, this::delete);
    }

    void heartbeat(GroupHeartbeat.Request request, Call call) {
        groups.answerWhenDone(
                call,
                request.group(),
                services.groups()
                        .heartbeat(
                                new io.mlog.services.groups.GroupHeartbeat(
                                        request.group(),
                                        request.memberId(),
                                        request.memberEpoch(),
                                        request.rebalanceTimeoutMs(),
                                        request.topics(),
                                        request.owned(),
                                        call.groupCaller())),
                GroupHandler::membership);
    }

    private static GroupHeartbeat.Response membership(GroupMembership membership) {
        return new GroupHeartbeat.Response(
                membership.memberEpoch(),
                membership.heartbeatIntervalMs(),
                membership.assignment());
    }

    void list(Call call) {
        call.answerWhenDone(
                services.groups().list(),
                groups ->
                        new ListGroups.Response(
                                groups.stream()
                                        .filter(each -> call.caller().seesGroup(each.group()))
                                        .sorted(Comparator.comparing(GroupListing::group))
                                        .map(group ->
                                                new ListGroups.Group(
                                                        group.group(),
                                                        group.type(),
                                                        group.state(),
                                                        group.protocolType()))
                                        .toList()));
    }

    void describe(DescribeGroup.Request request, Call call) {
        String group = request.group();
        CompletableFuture<GroupDescription> description =
                services.groups().describe(group).thenApply(found -> existing(group, found));
        groups.answerWhenDone(
                call,
                group,
                description.thenCompose(found ->
                        services.groups()
                                .committed(group)
                                .thenCombine(
                                        services.groups().journal(group),
                                        (offsets, events) ->
                                                described(found, offsets, events, call.caller()))),
                answer -> answer);
    }

    /** Without the topics that the caller may not see, and the events that name one. */
    private DescribeGroup.Response described(
            GroupDescription group,
            Map<TopicPartition, CommittedOffset> offsets,
            List<GroupEvent> events,
            Caller caller) {

        return new DescribeGroup.Response(
                group.listing().group(),
                selfNodeId(),
                group.listing().type(),
                group.listing().state(),
                group.listing().protocolType(),
                group.epoch(),
                group.assignor(),
                group.members().stream().map(member -> member(member, caller)).toList(),
                offsets.entrySet().stream()
                        .filter(each -> caller.sees(each.getKey().topic()))
                        .map(each ->
                                new DescribeGroup.Offset(
                                        each.getKey(),
                                        each.getValue().offset(),
                                        each.getValue().committedAtMs()))
                        .toList(),
                events.stream()
                        .filter(each -> !namesHiddenTopic(each.what(), caller))
                        .map(each ->
                                new DescribeGroup.Event(
                                        each.atMs(), each.kind().name(), each.epoch(), each.what()))
                        .toList());
    }

    private static DescribeGroup.Member member(GroupDescription.Member member, Caller caller) {
        return new DescribeGroup.Member(
                member.memberId(),
                Optional.of(member.instanceId()).filter(id -> !id.isEmpty()),
                member.clientId(),
                member.host(),
                member.epoch(),
                member.assigned().stream().filter(each -> caller.sees(each.topic())).toList());
    }

    private String selfNodeId() {
        int self = services.broker().brokerId();
        BrokerImage registered = services.topics().metadata().brokers().get(self);
        return registered == null ? Integer.toString(self) : registered.nodeId();
    }

    void delete(DeleteGroup.Request request, Call call) {
        groups.answerWhenDone(
                call,
                request.group(),
                services.groups().delete(request.group()),
                _ -> new DeleteGroup.Response(true));
    }

    private static GroupDescription existing(String group, Optional<GroupDescription> found) {
        return found.orElseThrow(() ->
                new MlogException(
                        ErrorCode.GROUP_ID_NOT_FOUND,
                        "there is no group '%s': it has no members and no committed offsets"
                                .formatted(group)));
    }

    /** Events are sentences, which name topics and partitions as words. */
    private boolean namesHiddenTopic(String sentence, Caller caller) {
        MetadataImage image = services.topics().metadata();
        return WORD.matcher(sentence)
                .results()
                .flatMap(word ->
                        Stream.of(
                                word.group(),
                                word.group()
                                        .substring(0, Math.max(0, word.group().lastIndexOf('-')))))
                .anyMatch(name -> image.topic(name).isPresent() && !caller.sees(name));
    }
}
