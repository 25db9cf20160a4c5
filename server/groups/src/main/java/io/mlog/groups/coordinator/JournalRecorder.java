package io.mlog.groups.coordinator;

import io.mlog.groups.OffsetsTopic;
import io.mlog.groups.embed.RecordObserver;
import io.mlog.groups.journal.Generation;
import io.mlog.groups.journal.GroupJournal;
import io.mlog.groups.journal.Member;
import io.mlog.model.Plural;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupTargetAssignmentMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupTargetAssignmentMetadataValue;
import org.apache.kafka.coordinator.group.generated.GroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.GroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.GroupMetadataValue.MemberMetadata;
import org.apache.kafka.coordinator.group.generated.LegacyOffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.LegacyOffsetCommitValue;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupMemberMetadataValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupTargetAssignmentMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupTargetAssignmentMetadataValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMemberMetadataValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTargetAssignmentMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTargetAssignmentMetadataValue;
import org.jspecify.annotations.Nullable;

/**
 * Records the events in the coordinator's records in the journal. One thread at a time for each
 * partition.
 */
final class JournalRecorder implements RecordObserver {
    private static final int TOPICS_NAMED = 5;

    /** The epoch of a group whose record was deleted. */
    private static final int GONE = -1;

    private final GroupJournal journal;
    private final int consumerSessionTimeoutMs;
    private final Batch[] batches = new Batch[OffsetsTopic.PARTITIONS];
    private final StagedOffsets[] staged = new StagedOffsets[OffsetsTopic.PARTITIONS];

    /** The groups in the present batch of a partition. */
    private static final class Batch {
        private final Set<String> groups = new LinkedHashSet<>();
        private long atMs;
    }

    /**
     * Fills that journal.
     *
     * @param consumerSessionTimeoutMs of members of groups that are not classic, whose records do
     *     not have it
     */
    JournalRecorder(GroupJournal journal, int consumerSessionTimeoutMs) {
        this.journal = journal;
        this.consumerSessionTimeoutMs = consumerSessionTimeoutMs;
        for (int partition = 0; partition < batches.length; partition++) {
            batches[partition] = new Batch();
            staged[partition] = new StagedOffsets();
        }
    }

    @Override
    public void loading(int partition) {
        batches[partition].groups.clear();
        staged[partition] = new StagedOffsets();
        journal.loading(partition);
    }

    @Override
    public void loadingEnds(int partition, int leaderEpoch) {
        journal.loadingEnds(partition, leaderEpoch);
    }

    @Override
    public void loaded(int partition, long atMs, CoordinatorRecord record) {
        written(partition, atMs, record);
    }

    @Override
    public void written(int partition, long atMs, CoordinatorRecord record) {
        staged[partition].replaced(record.key());
        count(partition, atMs, record);
    }

    @Override
    public void staged(int partition, long producerId, CoordinatorRecord record) {
        staged[partition].add(producerId, record);
    }

    @Override
    public void ended(int partition, long producerId, long atMs, boolean commit) {
        staged[partition].end(producerId, commit).forEach(record -> count(partition, atMs, record));
    }

    private void count(int partition, long atMs, CoordinatorRecord record) {
        ApiMessage value = record.value() == null ? null : record.value().message();
        String group = tell(record.key(), value, atMs);
        if (group != null) {
            batches[partition].groups.add(group);
            batches[partition].atMs = atMs;
        }
    }

    @Override
    public void batchEnds(int partition) {
        Batch batch = batches[partition];
        batch.groups.forEach(group -> journal.batchEnds(group, batch.atMs));
        batch.groups.clear();
    }

    /**
     * Passes a record to the journal; returns its group, null when the record is of no interest.
     */
    private @Nullable String tell(ApiMessage key, @Nullable ApiMessage value, long atMs) {
        return switch (key) {
            case OffsetCommitKey at -> {
                offset(at, (OffsetCommitValue) value);
                yield at.group();
            }
            case LegacyOffsetCommitKey at -> {
                offset(at, (LegacyOffsetCommitValue) value);
                yield at.group();
            }
            case GroupMetadataKey at -> {
                classic(at.group(), (GroupMetadataValue) value, atMs);
                yield at.group();
            }
            case ConsumerGroupMetadataKey at -> {
                epoch(
                        at.groupId(),
                        value instanceof ConsumerGroupMetadataValue group ? group.epoch() : GONE);
                yield at.groupId();
            }
            case ConsumerGroupMemberMetadataKey at -> {
                member(at, (ConsumerGroupMemberMetadataValue) value, atMs);
                yield at.groupId();
            }
            case ConsumerGroupTargetAssignmentMetadataKey at -> {
                if (value instanceof ConsumerGroupTargetAssignmentMetadataValue assignment) {
                    journal.assigned(at.groupId(), atMs, assignment.assignmentEpoch());
                }
                yield at.groupId();
            }
            default -> streams(key, value, atMs);
        };
    }

    private @Nullable String streams(ApiMessage key, @Nullable ApiMessage value, long atMs) {
        return switch (key) {
            case StreamsGroupMetadataKey at -> {
                epoch(
                        at.groupId(),
                        value instanceof StreamsGroupMetadataValue group ? group.epoch() : GONE);
                yield at.groupId();
            }
            case StreamsGroupMemberMetadataKey at -> {
                member(at, (StreamsGroupMemberMetadataValue) value, atMs);
                yield at.groupId();
            }
            case StreamsGroupTargetAssignmentMetadataKey at -> {
                if (value instanceof StreamsGroupTargetAssignmentMetadataValue assignment) {
                    journal.assigned(at.groupId(), atMs, assignment.assignmentEpoch());
                }
                yield at.groupId();
            }
            default -> share(key, value, atMs);
        };
    }

    private @Nullable String share(ApiMessage key, @Nullable ApiMessage value, long atMs) {
        return switch (key) {
            case ShareGroupMetadataKey at -> {
                epoch(
                        at.groupId(),
                        value instanceof ShareGroupMetadataValue group ? group.epoch() : GONE);
                yield at.groupId();
            }
            case ShareGroupMemberMetadataKey at -> {
                member(at, (ShareGroupMemberMetadataValue) value, atMs);
                yield at.groupId();
            }
            case ShareGroupTargetAssignmentMetadataKey at -> {
                if (value instanceof ShareGroupTargetAssignmentMetadataValue assignment) {
                    journal.assigned(at.groupId(), atMs, assignment.assignmentEpoch());
                }
                yield at.groupId();
            }
            default -> null;
        };
    }

    private void offset(OffsetCommitKey at, @Nullable OffsetCommitValue value) {
        if (value == null) {
            journal.offsetDeleted(at.group(), at.topic(), at.partition());
        } else {
            journal.committed(
                    at.group(),
                    value.commitTimestamp(),
                    at.topic(),
                    at.partition(),
                    value.offset());
        }
    }

    /** For commits that older versions of Kafka wrote with an earlier kind of key. */
    private void offset(LegacyOffsetCommitKey at, @Nullable LegacyOffsetCommitValue value) {
        if (value == null) {
            journal.offsetDeleted(at.group(), at.topic(), at.partition());
        } else {
            journal.committed(
                    at.group(),
                    value.commitTimestamp(),
                    at.topic(),
                    at.partition(),
                    value.offset());
        }
    }

    private void classic(String group, @Nullable GroupMetadataValue value, long atMs) {
        if (value == null) {
            journal.deleted(group);
            return;
        }
        List<Member> members = value.members().stream().map(JournalRecorder::member).toList();
        journal.generation(
                group,
                atMs,
                new Generation(
                        value.generation(), text(value.protocol()), text(value.leader()), members));
    }

    private static Member member(MemberMetadata member) {
        return new Member(
                member.memberId(),
                text(member.groupInstanceId()),
                member.clientId(),
                host(member.clientHost()),
                member.sessionTimeout(),
                member.rebalanceTimeout());
    }

    private void epoch(String group, int epoch) {
        if (epoch == GONE) {
            journal.deleted(group);
        } else {
            journal.epoch(group, epoch);
        }
    }

    private void member(
            ConsumerGroupMemberMetadataKey at,
            @Nullable ConsumerGroupMemberMetadataValue value,
            long atMs) {
        if (value == null) {
            journal.memberGone(at.groupId(), atMs, at.memberId());
            return;
        }
        Member member =
                new Member(
                        at.memberId(),
                        text(value.instanceId()),
                        value.clientId(),
                        host(value.clientHost()),
                        consumerSessionTimeoutMs,
                        value.rebalanceTimeoutMs());
        journal.member(
                at.groupId(),
                atMs,
                member,
                joined(value.subscribedTopicNames(), text(value.subscribedTopicRegex())));
    }

    /** Each of an application's threads is a member. */
    private void member(
            StreamsGroupMemberMetadataKey at,
            @Nullable StreamsGroupMemberMetadataValue value,
            long atMs) {
        if (value == null) {
            journal.memberGone(at.groupId(), atMs, at.memberId());
            return;
        }
        Member member =
                new Member(
                        at.memberId(),
                        text(value.instanceId()),
                        value.clientId(),
                        host(value.clientHost()),
                        consumerSessionTimeoutMs,
                        value.rebalanceTimeoutMs());
        journal.member(
                at.groupId(), atMs, member, "joined as a thread of process " + value.processId());
    }

    private void member(
            ShareGroupMemberMetadataKey at,
            @Nullable ShareGroupMemberMetadataValue value,
            long atMs) {
        if (value == null) {
            journal.memberGone(at.groupId(), atMs, at.memberId());
            return;
        }
        Member member =
                new Member(
                        at.memberId(),
                        "",
                        value.clientId(),
                        host(value.clientHost()),
                        consumerSessionTimeoutMs,
                        Member.NO_REBALANCE_TIMEOUT);
        journal.member(at.groupId(), atMs, member, joined(value.subscribedTopicNames(), ""));
    }

    private static String joined(List<String> topics, String regex) {
        return "joined, subscribed to " + subscription(topics, regex);
    }

    private static String subscription(List<String> topics, String regex) {
        if (topics.isEmpty()) {
            return regex.isEmpty() ? "nothing" : "/" + regex + "/";
        }
        return topics.size() <= TOPICS_NAMED
                ? String.join(", ", topics)
                : String.join(", ", topics.subList(0, TOPICS_NAMED))
                        + " and "
                        + Plural.of(topics.size() - TOPICS_NAMED, "more topic");
    }

    private static String text(@Nullable String value) {
        return value == null ? "" : value;
    }

    /** Java writes an address with a leading slash. */
    static String host(String address) {
        return address.startsWith("/") ? address.substring(1) : address;
    }
}
