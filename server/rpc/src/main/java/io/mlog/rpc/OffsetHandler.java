package io.mlog.rpc;

import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.CommitOffset;
import io.mlog.protocol.DeleteOffsets;
import io.mlog.protocol.FetchOffset;
import io.mlog.protocol.ListOffsets;
import io.mlog.protocol.PartitionOffset;
import io.mlog.protocol.SetOffsets;
import io.mlog.records.LoopBudget;
import io.mlog.services.Services;
import io.mlog.services.groups.CommittedOffset;
import io.mlog.services.groups.GroupCaller;
import io.mlog.services.groups.GroupCommit;
import io.mlog.services.groups.GroupDescription;
import io.mlog.services.groups.GroupMember;
import io.mlog.services.groups.GroupService;
import io.mlog.services.records.OffsetFound;
import io.mlog.services.records.OffsetWanted;
import io.mlog.services.records.PartitionStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Looks up the offsets of logs, and reads and changes the offsets of groups. */
final class OffsetHandler {
    private final Services services;
    private final GroupAnswers groups;
    private final NewShareGroups newShareGroups;

    OffsetHandler(Services services, NewShareGroups newShareGroups) {
        this.services = services;
        this.newShareGroups = newShareGroups;
        this.groups = new GroupAnswers(services);
    }

    void addTo(RequestHandlers requests) {
        requests.on(ListOffsets.Request.class, this::list)
                .on(CommitOffset.Request.class, this::commit)
                .on(SetOffsets.Request.class, this::set)
                .on(DeleteOffsets.Request.class, this::delete)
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
                                request.uncommitted() ? wanted : new OffsetWanted.Stable(wanted),
                                new LoopBudget());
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
                                        call.groupCaller(),
                                        request.metadata().orElse(""))),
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
        groups.answerWhenDone(
                call,
                group,
                services.groups()
                        .describe(group)
                        .thenCompose(found -> {
                            found.ifPresent(OffsetHandler::refuseMembers);
                            boolean share =
                                    found.map(OffsetHandler::isShare)
                                            .orElseGet(() ->
                                                    request.share() || hasShareConfigs(group));
                            return offsetsOf(group, share, offsets::containsKey)
                                    .thenCompose(before ->
                                            request.dryRun()
                                                    ? CompletableFuture.completedFuture(before)
                                                    : store(commit, share).thenApply(_ -> before));
                        }),
                SetOffsets.Response::new);
    }

    private CompletableFuture<Void> store(GroupCommit offsets, boolean share) {
        return share
                ? newShareGroups
                        .prepare(
                                offsets.caller().access(),
                                offsets.group(),
                                offsets.offsets().keySet().stream()
                                        .map(TopicPartition::topic)
                                        .toList())
                        .thenCompose(_ -> services.groups().setShareOffsets(offsets))
                : services.groups().commit(offsets);
    }

    private static boolean isShare(GroupDescription group) {
        return group.listing().type().equals("share");
    }

    /** A consumer group of this name would keep the intended workers from joining. */
    private boolean hasShareConfigs(String group) {
        return services.topics().metadata().configs(ConfigOwner.group(group)).keySet().stream()
                .anyMatch(name -> name.startsWith("share."));
    }

    void delete(DeleteOffsets.Request request, Call call) {
        String group = request.group();
        String topic = request.topic();
        if (services.topics().metadata().topic(topic).isEmpty()) {
            throw new MlogException(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                    "topic %s does not exist".formatted(topic));
        }
        GroupCaller caller = call.groupCaller();
        GroupService service = services.groups();
        groups.answerWhenDone(
                call,
                group,
                service.describe(group)
                        .thenCompose(found -> {
                            boolean share = found.filter(OffsetHandler::isShare).isPresent();
                            return offsetsOf(group, share, each -> each.topic().equals(topic))
                                    .thenCompose(before ->
                                            service.deleteOffsets(group, topic, share, caller)
                                                    .thenApply(_ -> before));
                        }),
                DeleteOffsets.Response::new);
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

    /** The start offsets or the committed offsets, sorted by partition. */
    private CompletableFuture<List<PartitionOffset>> offsetsOf(
            String group, boolean share, Predicate<TopicPartition> wanted) {
        return share
                ? services.groups()
                        .shareOffsets(group)
                        .thenApply(all -> sorted(all, Long::longValue, wanted))
                : services.groups()
                        .committed(group)
                        .thenApply(all -> sorted(all, CommittedOffset::offset, wanted));
    }

    private static <T> List<PartitionOffset> sorted(
            Map<TopicPartition, T> all,
            ToLongFunction<T> offsetOf,
            Predicate<TopicPartition> wanted) {
        List<PartitionOffset> offsets = new ArrayList<>();
        new TreeMap<>(all)
                .forEach((each, value) -> {
                    long offset = offsetOf.applyAsLong(value);
                    if (offset >= 0 && wanted.test(each)) {
                        offsets.add(new PartitionOffset(each.topic(), each.partition(), offset));
                    }
                });
        return offsets;
    }

    void fetch(FetchOffset.Request request, Call call) {
        TopicPartition partition = existing(request.topic(), request.partition());
        String group = consumer(request.consumerId());
        groups.answerWhenDone(
                call,
                group,
                services.groups().committed(group),
                committed -> fetched(committed.get(partition), request.withMetadata()));
    }

    private static FetchOffset.Response fetched(
            @Nullable CommittedOffset committed, boolean withMetadata) {
        return new FetchOffset.Response(
                GroupAnswers.offsetOf(committed),
                withMetadata
                        ? Optional.of(committed == null ? "" : committed.metadata())
                        : Optional.empty());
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
