package io.mlog.groups.memory;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataValue;
import org.apache.kafka.coordinator.group.generated.GroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.GroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupMemberMetadataValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMemberMetadataValue;
import org.jspecify.annotations.Nullable;

/**
 * The heap that the members of one group take. Guarded by its {@link PartitionLedger}.
 *
 * <p>Consumer, streams and share groups write everything in records. A classic group writes its
 * members only when a rebalance ends, and only one protocol of each, so its members are also
 * counted from their JoinGroup requests. A member that is in no record is counted until its session
 * ends.
 */
final class MemberAccount {
    private final Map<ApiMessage, Long> records = new HashMap<>();
    private final Map<String, ClassicMember> classic = new HashMap<>();
    private long recordBytes;
    private long assignmentBytes;
    private long expectedAssignmentBytes;
    private long classicBytes;
    private long classicAssignmentBytes;
    private int recordedMembers;

    private static final class ClassicMember {
        private long bytes;
        private boolean recorded;
        private int sessionTimeoutMs;
        private long lastSeenMs;
    }

    long bytes() {
        return recordBytes + classicBytes + assignmentBytes();
    }

    /** The coordinator may compute an assignment seconds after the member joined. */
    long assignmentBytes() {
        return Math.max(assignmentBytes, expectedAssignmentBytes);
    }

    boolean hasMembers() {
        return recordedMembers > 0 || !classic.isEmpty();
    }

    boolean isEmpty() {
        return records.isEmpty() && classic.isEmpty();
    }

    long bytesOf(ApiMessage key) {
        return records.getOrDefault(key, 0L);
    }

    long bytesOfClassic(String memberId) {
        ClassicMember member = classic.get(memberId);
        return member == null ? 0 : member.bytes;
    }

    /** The keys to delete, in the order in which the coordinator replays their tombstones. */
    Stream<ApiMessage> keys() {
        return records.keySet().stream()
                .flatMap(RecordKeys::withPrerequisites)
                .distinct()
                .sorted(RecordKeys.TOMBSTONE_ORDER);
    }

    void apply(String group, ApiMessage key, @Nullable ApiMessage value, int valueBytes) {
        if (key instanceof GroupMetadataKey) {
            generation(
                    group,
                    value instanceof GroupMetadataValue present
                            ? present
                            : new GroupMetadataValue());
            return;
        }
        long bytes = value == null ? 0 : cost(group, key, value, valueBytes);
        Long before = value == null ? records.remove(key) : records.put(key, bytes);
        long change = bytes - (before == null ? 0 : before);
        if (RecordKeys.isOfAssignment(key)) {
            assignmentBytes += change;
        } else {
            recordBytes += change;
        }
        if (RecordKeys.isOfMember(key)) {
            recordedMembers += (value == null ? 0 : 1) - (before == null ? 0 : 1);
            if (recordedMembers == 0) {
                expectedAssignmentBytes = 0;
            }
        }
    }

    private static long cost(String group, ApiMessage key, ApiMessage value, int valueBytes) {
        if (key instanceof ConsumerGroupMemberMetadataKey at
                && value instanceof ConsumerGroupMemberMetadataValue member) {
            long classicBytes =
                    member.classicMemberMetadata() == null
                            ? 0
                            : member.classicMemberMetadata().supportedProtocols().stream()
                                    .mapToLong(each ->
                                            HeapCosts.protocol(each.name(), each.metadata()))
                                    .sum();
            return HeapCosts.member(
                            group,
                            at.memberId(),
                            member.clientId(),
                            member.instanceId(),
                            member.rackId(),
                            member.subscribedTopicRegex())
                    + HeapCosts.names(member.subscribedTopicNames().stream())
                    + classicBytes;
        }
        if (key instanceof StreamsGroupMemberMetadataKey at
                && value instanceof StreamsGroupMemberMetadataValue member) {
            return HeapCosts.member(
                            group,
                            at.memberId(),
                            member.clientId(),
                            member.instanceId(),
                            member.rackId(),
                            member.processId(),
                            member.userEndpoint() == null ? null : member.userEndpoint().host())
                    + HeapCosts.names(
                            member.clientTags().stream().map(tag -> tag.key() + tag.value()));
        }
        if (key instanceof ShareGroupMemberMetadataKey at
                && value instanceof ShareGroupMemberMetadataValue member) {
            return HeapCosts.member(group, at.memberId(), member.clientId(), member.rackId())
                    + HeapCosts.names(member.subscribedTopicNames().stream());
        }
        return RecordKeys.isOfAssignment(key)
                ? HeapCosts.assignment(valueBytes)
                : HeapCosts.record(group, value, valueBytes);
    }

    private void generation(String group, GroupMetadataValue value) {
        Map<String, ClassicMember> before = new HashMap<>(classic);
        classic.values().removeIf(member -> member.recorded);
        long assigned = 0;
        for (GroupMetadataValue.MemberMetadata listed : value.members()) {
            ClassicMember member = before.getOrDefault(listed.memberId(), new ClassicMember());
            member.recorded = true;
            member.bytes =
                    Math.max(
                            member.bytes,
                            HeapCosts.classicMember(
                                            group, listed.clientId(), listed.groupInstanceId())
                                    + HeapCosts.protocol(value.protocol(), listed.subscription()));
            classic.put(listed.memberId(), member);
            assigned += listed.assignment().length;
        }
        classicAssignmentBytes = assigned;
        countClassic();
    }

    long classicAssignmentBytes() {
        return classicAssignmentBytes;
    }

    /** The coordinator has accepted a JoinGroup request, or has given the client a member id. */
    void joined(String memberId, long bytes, int sessionTimeoutMs, long nowMs) {
        ClassicMember member = classic.computeIfAbsent(memberId, _ -> new ClassicMember());
        classicBytes += bytes - member.bytes;
        member.bytes = bytes;
        member.sessionTimeoutMs = sessionTimeoutMs;
        member.lastSeenMs = nowMs;
    }

    void seen(String memberId, long nowMs) {
        ClassicMember member = classic.get(memberId);
        if (member != null) {
            member.lastSeenMs = nowMs;
        }
    }

    /** The coordinator will assign partitions that take so much. */
    void expectAssignment(long bytes) {
        if (recordedMembers > 0) {
            expectedAssignmentBytes = Math.max(expectedAssignmentBytes, bytes);
        }
    }

    /** Forgets unrecorded members whose session has ended; returns whether any others remain. */
    boolean expire(long nowMs) {
        classic.values()
                .removeIf(member ->
                        !member.recorded && nowMs - member.lastSeenMs > member.sessionTimeoutMs);
        countClassic();
        return classic.values().stream().anyMatch(member -> !member.recorded);
    }

    private void countClassic() {
        classicBytes =
                classicAssignmentBytes
                        + classic.values().stream().mapToLong(member -> member.bytes).sum();
    }
}
