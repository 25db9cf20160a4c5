package io.mlog.groups.memory;

import java.util.Comparator;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupCurrentMemberAssignmentKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupPartitionMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupRegularExpressionKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupTargetAssignmentMemberKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupTargetAssignmentMetadataKey;
import org.apache.kafka.coordinator.group.generated.GroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.LegacyOffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupCurrentMemberAssignmentKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupStatePartitionMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupTargetAssignmentMemberKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupTargetAssignmentMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupCurrentMemberAssignmentKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTargetAssignmentMemberKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTargetAssignmentMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTopologyKey;
import org.jspecify.annotations.Nullable;

/** Reads the keys of the coordinator's records. */
final class RecordKeys {
    /** The order in which the coordinator can replay the tombstones of a group. */
    static final Comparator<ApiMessage> TOMBSTONE_ORDER =
            Comparator.comparing(RecordKeys::isOfGroup)
                    .thenComparing(Comparator.comparingInt(ApiMessage::apiKey).reversed());

    private RecordKeys() {}

    /** The group that the record belongs to; null for an unknown kind of record. */
    static @Nullable String group(ApiMessage key) {
        return switch (key) {
            case OffsetCommitKey at -> at.group();
            case LegacyOffsetCommitKey at -> at.group();
            case GroupMetadataKey at -> at.group();
            case ConsumerGroupMetadataKey at -> at.groupId();
            case ConsumerGroupPartitionMetadataKey at -> at.groupId();
            case ConsumerGroupMemberMetadataKey at -> at.groupId();
            case ConsumerGroupTargetAssignmentMetadataKey at -> at.groupId();
            case ConsumerGroupTargetAssignmentMemberKey at -> at.groupId();
            case ConsumerGroupCurrentMemberAssignmentKey at -> at.groupId();
            case ConsumerGroupRegularExpressionKey at -> at.groupId();
            case StreamsGroupMetadataKey at -> at.groupId();
            case StreamsGroupMemberMetadataKey at -> at.groupId();
            case StreamsGroupTargetAssignmentMetadataKey at -> at.groupId();
            case StreamsGroupTargetAssignmentMemberKey at -> at.groupId();
            case StreamsGroupCurrentMemberAssignmentKey at -> at.groupId();
            case StreamsGroupTopologyKey at -> at.groupId();
            case ShareGroupMetadataKey at -> at.groupId();
            case ShareGroupMemberMetadataKey at -> at.groupId();
            case ShareGroupTargetAssignmentMetadataKey at -> at.groupId();
            case ShareGroupTargetAssignmentMemberKey at -> at.groupId();
            case ShareGroupCurrentMemberAssignmentKey at -> at.groupId();
            case ShareGroupStatePartitionMetadataKey at -> at.groupId();
            default -> null;
        };
    }

    /** Whether a tombstone with this key removes the group itself. */
    static boolean isOfGroup(ApiMessage key) {
        return key instanceof GroupMetadataKey
                || key instanceof ConsumerGroupMetadataKey
                || key instanceof StreamsGroupMetadataKey
                || key instanceof ShareGroupMetadataKey;
    }

    static boolean isOfMember(ApiMessage key) {
        return key instanceof ConsumerGroupMemberMetadataKey
                || key instanceof StreamsGroupMemberMetadataKey
                || key instanceof ShareGroupMemberMetadataKey;
    }

    static boolean isOfAssignment(ApiMessage key) {
        return key instanceof ConsumerGroupTargetAssignmentMemberKey
                || key instanceof ConsumerGroupCurrentMemberAssignmentKey
                || key instanceof StreamsGroupTargetAssignmentMemberKey
                || key instanceof StreamsGroupCurrentMemberAssignmentKey
                || key instanceof ShareGroupTargetAssignmentMemberKey
                || key instanceof ShareGroupCurrentMemberAssignmentKey;
    }

    /**
     * The key and those whose tombstones the coordinator expects before this key's, even if they
     * never had a record.
     */
    static Stream<ApiMessage> withPrerequisites(ApiMessage key) {
        return switch (key) {
            case ConsumerGroupMetadataKey at ->
                    Stream.of(
                            key,
                            new ConsumerGroupTargetAssignmentMetadataKey()
                                    .setGroupId(at.groupId()));
            case ConsumerGroupMemberMetadataKey at ->
                    Stream.of(
                            key,
                            new ConsumerGroupCurrentMemberAssignmentKey()
                                    .setGroupId(at.groupId())
                                    .setMemberId(at.memberId()));
            case StreamsGroupMetadataKey at ->
                    Stream.of(
                            key,
                            new StreamsGroupTargetAssignmentMetadataKey().setGroupId(at.groupId()));
            case StreamsGroupMemberMetadataKey at ->
                    Stream.of(
                            key,
                            new StreamsGroupCurrentMemberAssignmentKey()
                                    .setGroupId(at.groupId())
                                    .setMemberId(at.memberId()));
            case ShareGroupMetadataKey at ->
                    Stream.of(
                            key,
                            new ShareGroupTargetAssignmentMetadataKey().setGroupId(at.groupId()));
            case ShareGroupMemberMetadataKey at ->
                    Stream.of(
                            key,
                            new ShareGroupCurrentMemberAssignmentKey()
                                    .setGroupId(at.groupId())
                                    .setMemberId(at.memberId()));
            // An offset reset creates a group with this record alone.
            case ShareGroupStatePartitionMetadataKey at ->
                    Stream.concat(
                            Stream.of(key),
                            withPrerequisites(
                                    new ShareGroupMetadataKey().setGroupId(at.groupId())));
            default -> Stream.of(key);
        };
    }
}
