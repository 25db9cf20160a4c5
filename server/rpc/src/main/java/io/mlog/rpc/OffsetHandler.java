package io.mlog.rpc;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.CommitOffset;
import io.mlog.protocol.FetchOffset;
import io.mlog.protocol.ListOffsets;
import io.mlog.protocol.PartitionOffset;
import io.mlog.protocol.SetOffsets;
import io.mlog.services.CommittedOffset;
import io.mlog.services.GroupCommit;
import io.mlog.services.GroupDescription;
import io.mlog.services.GroupMember;
import io.mlog.services.GroupService;
import io.mlog.services.OffsetFound;
import io.mlog.services.OffsetWanted;
import io.mlog.services.PartitionStatus;
import io.mlog.services.Services;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** ListOffsets, CommitOffset and FetchOffset. */
final class OffsetHandler {
    private final Services services;
    private final GroupAnswers groups;

    OffsetHandler(Services services) {
        this.services = services;
        this.groups = new GroupAnswers(services);
    }

    void addTo(RequestHandlers requests) {
        requests.on(ListOffsets.Request.class, this::list)
                .on(CommitOffset.Request.class, this::commit)
                .on(SetOffsets.Request.class, this::set)
                .on(FetchOffset.Request.class, this::fetch);
    }

    void list(ListOffsets.Request request, Call call) {
        OffsetWanted wanted =
                switch (request.at()) {
                    case ListOffsets.At.Earliest() -> new OffsetWanted.Earliest();
                    case ListOffsets.At.Latest() -> new OffsetWanted.Latest();
                    case ListOffsets.At.AtOrAfter(long timestampMs) ->
                            new OffsetWanted.AtOrAfter(timestampMs);
                };
        TopicPartition partition = new TopicPartition(request.topic(), request.partition());
        CompletableFuture<OffsetFound> found =
                services.records()
                        .findOffset(
                                partition,
                                request.uncommitted() ? wanted : new OffsetWanted.Stable(wanted));
        boolean byCopy = request.allowFollower() && wanted instanceof OffsetWanted.Latest;
        call.answerWhenDone(
                byCopy
                        ? found.exceptionallyCompose(
                                failure -> endOfCopy(partition, request.uncommitted(), failure))
                        : found,
                OffsetHandler::listed);
    }

    /** A follower's copy can be read up to the high watermark that its leader has sent. */
    private CompletableFuture<OffsetFound> endOfCopy(
            TopicPartition partition, boolean uncommitted, Throwable failure) {
        Throwable cause = MlogException.causeOf(failure);
        Optional<PartitionStatus> copy = services.records().status(partition);
        return cause instanceof MlogException refusal
                        && refusal.code() == ErrorCode.NOT_LEADER
                        && copy.isPresent()
                ? CompletableFuture.completedFuture(
                        new OffsetFound(
                                uncommitted
                                        ? copy.get().highWatermark()
                                        : copy.get().lastStableOffset(),
                                -1,
                                -1))
                : CompletableFuture.failedFuture(failure);
    }

    void commit(CommitOffset.Request request, Call call) {
        TopicPartition partition = existing(request.topic(), request.partition());
        String group = consumer(request.consumerId());
        groups.answerWhenDone(
                call,
                group,
                services.groups()
                        .commit(
                                new GroupCommit(
                                        group,
                                        request.member()
                                                .map(each ->
                                                        new GroupMember(
                                                                each.memberId(), each.epoch())),
                                        Map.of(partition, request.offset()),
                                        call.groupCaller())),
                _ -> new CommitOffset.Response(true));
    }

    void set(SetOffsets.Request request, Call call) {
        String group = request.group();
        if (group.isEmpty()) {
            throw new MlogException(ErrorCode.INVALID_GROUP_ID, "field 'group' is empty");
        }
        Map<TopicPartition, Long> offsets = new TreeMap<>();
        request.offsets()
                .forEach(each ->
                        offsets.put(existing(each.topic(), each.partition()), each.offset()));
        GroupCommit commit = new GroupCommit(group, Optional.empty(), offsets, call.groupCaller());
        GroupService service = services.groups();
        groups.answerWhenDone(
                call,
                group,
                service.describe(group)
                        .thenAccept(found -> found.ifPresent(OffsetHandler::refuseMembers))
                        .thenCompose(_ -> service.committed(group))
                        .thenCompose(before ->
                                request.dryRun()
                                        ? CompletableFuture.completedFuture(before)
                                        : service.commit(commit).thenApply(_ -> before)),
                before -> wayBack(before, offsets.keySet()));
    }

    private static void refuseMembers(GroupDescription group) {
        if (!group.members().isEmpty()) {
            throw new MlogException(
                    ErrorCode.NON_EMPTY_GROUP,
                    "group '%s' has %s: stop all members before changing its offsets"
                            .formatted(
                                    group.listing().group(),
                                    Plural.of(group.members().size(), "active member")));
        }
    }

    private static SetOffsets.Response wayBack(
            Map<TopicPartition, CommittedOffset> before, Set<TopicPartition> changed) {
        List<PartitionOffset> offsets = new ArrayList<>();
        for (TopicPartition each : changed) {
            GroupAnswers.offsetOf(before.get(each))
                    .ifPresent(offset ->
                            offsets.add(
                                    new PartitionOffset(each.topic(), each.partition(), offset)));
        }
        return new SetOffsets.Response(offsets);
    }

    void fetch(FetchOffset.Request request, Call call) {
        TopicPartition partition = existing(request.topic(), request.partition());
        String group = consumer(request.consumerId());
        groups.answerWhenDone(
                call,
                group,
                services.groups().committed(group),
                committed ->
                        new FetchOffset.Response(GroupAnswers.offsetOf(committed.get(partition))));
    }

    private static ListOffsets.Response listed(OffsetFound found) {
        return new ListOffsets.Response(
                found.offset() < 0 ? OptionalLong.empty() : OptionalLong.of(found.offset()),
                found.timestampMs() < 0
                        ? OptionalLong.empty()
                        : OptionalLong.of(found.timestampMs()));
    }

    private static String consumer(String consumerId) {
        if (consumerId.isEmpty()) {
            throw new MlogException(
                    ErrorCode.INVALID_GROUP_ID,
                    "field 'consumerId' is empty: it must be the consumer ID under which offsets are committed");
        }
        return consumerId;
    }

    /**
     * The partition; refused when the topic does not have it, since no record could ever be read
     * there.
     */
    private TopicPartition existing(String topic, int partition) {
        TopicPartition wanted = new TopicPartition(topic, partition);
        if (services.topics().metadata().partition(wanted).isEmpty()) {
            throw new MlogException(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "there is no partition " + wanted);
        }
        return wanted;
    }
}
