package io.mlog.groups.coordinator;

import io.mlog.groups.memory.HeapCosts;
import io.mlog.groups.memory.PartitionLedger;
import io.mlog.groups.memory.SharePartitions;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsRequest;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.coordinator.group.generated.ShareGroupMemberMetadataKey;

/**
 * Passes the requests by which share groups grow to the coordinator, if the members and the state
 * of the new partitions fit into memory. Any thread.
 */
final class ShareAdmission {
    private final GroupCoordinator coordinator;
    private final GroupAdmission admission;
    private final MemberAdmission members;
    private final Supplier<TopicDirectory> topics;

    /**
     * Members that start together need the state and the assignment of a topic once, so only the
     * first reserves them.
     */
    private final Set<Subscription> reserved = ConcurrentHashMap.newKeySet();

    private record Subscription(String group, String topic) {}

    ShareAdmission(
            GroupCoordinator coordinator,
            GroupAdmission admission,
            Supplier<TopicDirectory> topics) {
        this.coordinator = coordinator;
        this.admission = admission;
        this.members = new MemberAdmission(coordinator, admission, topics);
        this.topics = topics;
    }

    CompletableFuture<ShareGroupHeartbeatResponseData> heartbeat(
            ShareGroupHeartbeatRequestData request, CallerContext caller) {
        String group = request.groupId();
        PartitionLedger ledger = admission.ledgerOf(group);
        List<String> names =
                request.memberEpoch() < 0
                        ? List.of()
                        : Objects.requireNonNullElse(request.subscribedTopicNames(), List.of());
        // Under the ledger's monitor, so that a topic counts as reserved only once it is admitted.
        synchronized (ledger) {
            SharePartitions known = ledger.sharePartitions(group);
            List<Subscription> first =
                    names.stream()
                            .map(name -> new Subscription(group, name))
                            .filter(reserved::add)
                            .toList();
            long bytes = first.stream().mapToLong(each -> missingBytes(known, each)).sum();
            long assignment = members.assignment(first.stream().map(Subscription::topic));
            return GroupAdmission.holding(
                    () -> first.forEach(reserved::remove),
                    () ->
                            admission.shareState(
                                    ledger,
                                    caller.access().principal(),
                                    group,
                                    bytes,
                                    () -> member(ledger, request, names, assignment, caller),
                                    ShareAdmission::rejected));
        }
    }

    private CompletableFuture<ShareGroupHeartbeatResponseData> member(
            PartitionLedger ledger,
            ShareGroupHeartbeatRequestData request,
            List<String> names,
            long assignmentBytes,
            CallerContext caller) {
        String group = request.groupId();
        long bytes =
                HeapCosts.member(group, request.memberId(), caller.clientId(), request.rackId())
                        + HeapCosts.names(names.stream());
        long before =
                ledger.recordBytes(
                        group,
                        new ShareGroupMemberMetadataKey()
                                .setGroupId(group)
                                .setMemberId(request.memberId()));
        return members.admit(
                ledger,
                caller,
                group,
                MemberAdmission.growth(request.memberEpoch(), bytes, before),
                assignmentBytes,
                () -> coordinator.shareGroupHeartbeat(caller, request),
                ShareAdmission::rejected);
    }

    private static ShareGroupHeartbeatResponseData rejected(String message) {
        return new ShareGroupHeartbeatResponseData()
                .setErrorCode(Errors.GROUP_MAX_SIZE_REACHED.code())
                .setErrorMessage(message);
    }

    /** The request names only existing partitions, and each of them once. */
    CompletableFuture<AlterShareGroupOffsetsResponseData> alter(
            AlterShareGroupOffsetsRequestData request, CallerContext caller) {
        String group = request.groupId();
        PartitionLedger ledger = admission.ledgerOf(group);
        SharePartitions known = ledger.sharePartitions(group);
        long bytes = 0;
        for (AlterShareGroupOffsetsRequestTopic topic : request.topics()) {
            IntStream partitions =
                    topic.partitions().stream()
                            .mapToInt(AlterShareGroupOffsetsRequestPartition::partitionIndex);
            bytes += missingBytes(known, new Subscription(group, topic.topicName()), partitions);
        }
        return admission.shareState(
                ledger,
                caller.access().principal(),
                group,
                bytes,
                () -> coordinator.alterShareGroupOffsets(caller, group, request),
                message ->
                        AlterShareGroupOffsetsRequest.getErrorResponseData(
                                Errors.POLICY_VIOLATION, message));
    }

    private long missingBytes(SharePartitions known, Subscription to) {
        return missingBytes(known, to, IntStream.range(0, topics.get().partitions(to.topic)));
    }

    private long missingBytes(SharePartitions known, Subscription to, IntStream partitions) {
        Uuid id = topics.get().id(to.topic);
        long missing = partitions.filter(partition -> !known.has(id, partition)).count();
        return missing * HeapCosts.sharePartition(to.group)
                + (missing == 0 || known.topicIds().contains(id)
                        ? 0
                        : HeapCosts.names(Stream.of(to.topic)));
    }
}
