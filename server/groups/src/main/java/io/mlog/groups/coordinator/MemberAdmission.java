package io.mlog.groups.coordinator;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.mlog.groups.memory.HeapCosts;
import io.mlog.groups.memory.PartitionLedger;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTopologyKey;
import org.apache.kafka.coordinator.group.streams.StreamsGroupHeartbeatResult;

/**
 * Passes the requests by which members join or grow to the coordinator, if their state fits into
 * memory. Any thread; no state.
 */
final class MemberAdmission {
    /** Fatal for Java and librdkafka clients of all three group protocols. */
    private static final short REJECTED = Errors.GROUP_MAX_SIZE_REACHED.code();

    /** The coordinator compiles a regular expression with every repetition written out. */
    private static final int MAX_REGEX_INSTRUCTIONS = 100_000;

    private static final java.util.regex.Pattern REPETITION =
            java.util.regex.Pattern.compile("(\\)|\\\\E)?\\{(\\d{1,4})(?:,(\\d{0,4}))?}");

    private final GroupCoordinator coordinator;
    private final GroupAdmission admission;
    private final Supplier<TopicDirectory> topics;

    MemberAdmission(
            GroupCoordinator coordinator,
            GroupAdmission admission,
            Supplier<TopicDirectory> topics) {
        this.coordinator = coordinator;
        this.admission = admission;
        this.topics = topics;
    }

    CompletableFuture<JoinGroupResponseData> join(
            JoinGroupRequestData request, CallerContext caller) {
        String group = request.groupId();
        PartitionLedger ledger = admission.ledgerOf(group);
        long bytes =
                HeapCosts.classicMember(group, caller.clientId(), request.groupInstanceId())
                        + request.protocols().stream()
                                .mapToLong(each -> HeapCosts.protocol(each.name(), each.metadata()))
                                .sum();
        return admission.members(
                ledger,
                caller.access().principal(),
                group,
                bytes - ledger.classicMemberBytes(group, request.memberId()),
                () ->
                        coordinator
                                .joinGroup(caller, request, BufferSupplier.NO_CACHING)
                                .thenApply(response -> {
                                    if (keepsMember(response)) {
                                        ledger.joined(
                                                group,
                                                response.memberId(),
                                                bytes,
                                                request.sessionTimeoutMs());
                                    }
                                    return response;
                                }),
                _ -> new JoinGroupResponseData().setErrorCode(REJECTED));
    }

    /** After REBALANCE_IN_PROGRESS another request of the member has taken this one's place. */
    private static boolean keepsMember(JoinGroupResponseData response) {
        Errors error = Errors.forCode(response.errorCode());
        return error == Errors.NONE
                || error == Errors.MEMBER_ID_REQUIRED
                || error == Errors.REBALANCE_IN_PROGRESS;
    }

    CompletableFuture<SyncGroupResponseData> sync(
            SyncGroupRequestData request, CallerContext caller) {
        String group = request.groupId();
        PartitionLedger ledger = admission.ledgerOf(group);
        ledger.seen(group, request.memberId());
        long bytes =
                request.assignments().stream().mapToLong(each -> each.assignment().length).sum();
        return admission.members(
                ledger,
                caller.access().principal(),
                group,
                bytes - ledger.classicAssignmentBytes(group),
                () -> coordinator.syncGroup(caller, request, BufferSupplier.NO_CACHING),
                _ -> new SyncGroupResponseData().setErrorCode(REJECTED));
    }

    CompletableFuture<HeartbeatResponseData> heartbeat(
            HeartbeatRequestData request, CallerContext caller) {
        admission.ledgerOf(request.groupId()).seen(request.groupId(), request.memberId());
        return coordinator.heartbeat(caller, request);
    }

    CompletableFuture<ConsumerGroupHeartbeatResponseData> heartbeat(
            ConsumerGroupHeartbeatRequestData request, CallerContext caller) {
        String group = request.groupId();
        PartitionLedger ledger = admission.ledgerOf(group);
        List<String> names =
                Objects.requireNonNullElse(request.subscribedTopicNames(), List.<String>of());
        String regex = Objects.requireNonNullElse(request.subscribedTopicRegex(), "");
        if (instructions(regex) > MAX_REGEX_INSTRUCTIONS) {
            return CompletableFuture.completedFuture(
                    new ConsumerGroupHeartbeatResponseData()
                            .setErrorCode(Errors.INVALID_REGULAR_EXPRESSION.code())
                            .setErrorMessage(
                                    "the regular expression is longer than %d characters when its repetitions are written out: use + or * instead of counted repetitions"
                                            .formatted(MAX_REGEX_INSTRUCTIONS)));
        }
        List<String> matched = matching(regex);
        long member =
                HeapCosts.member(
                                group,
                                request.memberId(),
                                caller.clientId(),
                                request.instanceId(),
                                request.rackId(),
                                regex)
                        + HeapCosts.names(names.stream());
        long before =
                ledger.recordBytes(
                        group,
                        new ConsumerGroupMemberMetadataKey()
                                .setGroupId(group)
                                .setMemberId(request.memberId()));
        long assignment =
                assignment(Stream.concat(names.stream(), matched.stream()))
                        + HeapCosts.names(matched.stream());
        return admit(
                ledger,
                caller,
                group,
                growth(request.memberEpoch(), member, before),
                request.memberEpoch() < 0 ? 0 : assignment,
                () -> coordinator.consumerGroupHeartbeat(caller, request),
                message ->
                        new ConsumerGroupHeartbeatResponseData()
                                .setErrorCode(REJECTED)
                                .setErrorMessage(message));
    }

    CompletableFuture<StreamsGroupHeartbeatResult> heartbeat(
            StreamsGroupHeartbeatRequestData request, CallerContext caller) {
        String group = request.groupId();
        PartitionLedger ledger = admission.ledgerOf(group);
        long member =
                HeapCosts.member(
                                group,
                                request.memberId(),
                                caller.clientId(),
                                request.instanceId(),
                                request.rackId(),
                                request.processId(),
                                request.userEndpoint() == null
                                        ? null
                                        : request.userEndpoint().host())
                        + HeapCosts.names(
                                Stream.ofNullable(request.clientTags())
                                        .flatMap(List::stream)
                                        .map(tag -> tag.key() + tag.value()));
        long before =
                ledger.recordBytes(
                        group,
                        new StreamsGroupMemberMetadataKey()
                                .setGroupId(group)
                                .setMemberId(request.memberId()));
        long bytes = growth(request.memberEpoch(), member, before);
        long assignment = 0;
        Topology topology = request.topology();
        if (topology != null && request.memberEpoch() == 0) {
            long known = ledger.recordBytes(group, new StreamsGroupTopologyKey().setGroupId(group));
            bytes += Math.max(0, cost(topology) - known);
            assignment = tasks(topology) * HeapCosts.ASSIGNED_PARTITION;
        }
        return admit(
                ledger,
                caller,
                group,
                bytes,
                assignment,
                () -> coordinator.streamsGroupHeartbeat(caller, request),
                message ->
                        StreamsGroupHeartbeatResult.forError(
                                new StreamsGroupHeartbeatResponseData()
                                        .setErrorCode(REJECTED)
                                        .setErrorMessage(message)));
    }

    /** An unknown member that does not join is rejected by the coordinator, and then joins. */
    static long growth(int memberEpoch, long bytes, long before) {
        if (memberEpoch < 0 || (memberEpoch > 0 && before == 0)) {
            return 0;
        }
        return before == 0 ? bytes + HeapCosts.EMPTY_ASSIGNMENTS : Math.max(0, bytes - before);
    }

    <R> CompletableFuture<R> admit(
            PartitionLedger ledger,
            CallerContext caller,
            String group,
            long memberBytes,
            long assignmentBytes,
            Supplier<CompletableFuture<R>> request,
            Function<String, R> rejected) {
        long more = Math.max(0, assignmentBytes - ledger.assignmentBytes(group));
        return admission.members(
                ledger,
                caller.access().principal(),
                group,
                memberBytes + more,
                () ->
                        more == 0
                                ? request.get()
                                : request.get()
                                        .whenComplete((_, _) ->
                                                ledger.expectAssignment(group, assignmentBytes)),
                rejected);
    }

    long assignment(Stream<String> subscribed) {
        TopicDirectory known = topics.get();
        return subscribed.distinct().mapToLong(known::partitions).sum()
                * HeapCosts.ASSIGNED_PARTITION;
    }

    private List<String> matching(String regex) {
        if (regex.isEmpty()) {
            return List.of();
        }
        try {
            return topics.get().names().stream().filter(Pattern.compile(regex)::matches).toList();
        } catch (PatternSyntaxException rejectedByCoordinator) {
            return List.of();
        }
    }

    /** An upper estimate: it assumes that every repeated group encloses the whole expression. */
    private static double instructions(String regex) {
        double length = regex.length();
        double factor = 1;
        Matcher repetition = REPETITION.matcher(regex);
        while (repetition.find()) {
            String most = repetition.group(3);
            int count =
                    Math.max(
                            1,
                            Integer.parseInt(
                                    most == null || most.isEmpty() ? repetition.group(2) : most));
            if (repetition.group(1) == null) {
                length += count;
            } else {
                factor *= count;
            }
        }
        return length * factor;
    }

    private static long cost(Topology topology) {
        return HeapCosts.topology(
                topology.subtopologies().stream().flatMap(StreamsHeartbeats::topics),
                topology.size(new ObjectSerializationCache(), (short) 0));
    }

    /** A subtopology has a task for each partition of its widest topic. */
    private long tasks(Topology topology) {
        TopicDirectory known = topics.get();
        long widest =
                topology.subtopologies().stream()
                        .flatMap(StreamsHeartbeats::topics)
                        .mapToLong(known::partitions)
                        .max()
                        .orElse(0);
        return widest * topology.subtopologies().size();
    }
}
