package io.mlog.groups.embed;

import io.mlog.groups.embed.KeptLedger.Topic;
import io.mlog.groups.embed.KeptRecord.Offset;
import io.mlog.groups.embed.KeptRecord.RecordKey;
import io.mlog.groups.memory.PartitionLedger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordHelpers;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard.DeletedTopic;
import org.apache.kafka.coordinator.group.OffsetAndMetadata;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupStatePartitionMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupStatePartitionMetadataValue;

/**
 * Computes the records that move a topic's offsets out of the coordinator, and back into it. It
 * writes nothing. Used within one operation of the coordinator's runtime.
 */
record KeptSteps(GroupCoordinatorShard shard, PartitionLedger groups, KeptLedger kept) {
    /** Reads the latest state, and reports offsets in open transactions as unstable. */
    private static final long LATEST = Long.MAX_VALUE;

    /**
     * The result of a move. The kept records must be appended first.
     *
     * @param waiting the groups that are not moved until their transactions end
     */
    record Moved(List<KeptRecord> kept, List<CoordinatorRecord> removals, Set<String> waiting) {}

    /**
     * A tombstone also deletes an offset from an open transaction, which may still commit. Such a
     * group therefore waits, even if its keys are needed for a new topic with the same name.
     */
    Moved move(Topic topic, boolean keep) {
        Map<RecordKey, Map<Integer, Offset>> blocks = new HashMap<>();
        List<CoordinatorRecord> removals = new ArrayList<>();
        Set<String> waiting = new HashSet<>();
        offsets(topic)
                .forEach((group, latest) -> {
                    if (keep && latest.stream().anyMatch(KeptSteps::isOpen)) {
                        waiting.add(group);
                        return;
                    }
                    addAll(blocks, group, topic, latest);
                    latest.forEach(each ->
                            removals.add(
                                    GroupCoordinatorRecordHelpers.newOffsetCommitTombstoneRecord(
                                            group, topic.name(), each.partitionIndex())));
                });
        for (CoordinatorRecord record :
                shard.maybeCleanupShareGroupState(Set.of(topic.id())).records()) {
            String group = ((ShareGroupStatePartitionMetadataKey) record.key()).groupId();
            if (topic.name().equals(groups.sharePartitions(group).topics().get(topic.id()))) {
                removals.add(record);
                for (int partition :
                        shard.initializedShareGroupPartitions(group)
                                .getOrDefault(topic.id(), Set.of())) {
                    add(
                            blocks,
                            RecordKey.of(group, topic.id(), true, partition),
                            new Offset(partition, -1, -1, ""));
                }
            }
        }
        List<KeptRecord> records = new ArrayList<>();
        if (keep) {
            blocks.forEach((key, offsets) -> records.add(KeptRecord.of(key, offsets.values())));
        }
        return new Moved(records, removals, waiting);
    }

    /** By group, the offsets with that topic's name and ID. */
    private Map<String, List<OffsetFetchResponsePartitions>> offsets(Topic topic) {
        Map<String, List<Integer>> partitions = new HashMap<>();
        for (CoordinatorRecord tombstone :
                shard.onTopicsDeleted(List.of(new DeletedTopic(topic.id(), topic.name())))
                        .records()) {
            OffsetCommitKey key = (OffsetCommitKey) tombstone.key();
            partitions.computeIfAbsent(key.group(), _ -> new ArrayList<>()).add(key.partition());
        }
        Map<String, List<OffsetFetchResponsePartitions>> offsets = new HashMap<>();
        partitions.forEach((group, all) -> offsets.put(group, fetch(group, topic, all)));
        return offsets;
    }

    private void addAll(
            Map<RecordKey, Map<Integer, Offset>> blocks,
            String group,
            Topic topic,
            List<OffsetFetchResponsePartitions> fetched) {
        for (OffsetFetchResponsePartitions each : fetched) {
            if (each.committedOffset() >= 0) {
                add(
                        blocks,
                        RecordKey.of(group, topic.id(), false, each.partitionIndex()),
                        new Offset(
                                each.partitionIndex(),
                                each.committedOffset(),
                                each.committedLeaderEpoch(),
                                Objects.requireNonNullElse(each.metadata(), "")));
            }
        }
    }

    /** An earlier move may have kept other partitions of the block. */
    private void add(Map<RecordKey, Map<Integer, Offset>> blocks, RecordKey key, Offset offset) {
        Map<Integer, Offset> block = blocks.get(key);
        if (block == null) {
            block = new TreeMap<>();
            for (Offset earlier : kept.record(key).offsets()) {
                block.put(earlier.partition(), earlier);
            }
            blocks.put(key, block);
        }
        block.put(offset.partition(), offset);
    }

    /** The records that return the offsets to the group; empty if that must be tried later. */
    Optional<List<CoordinatorRecord>> restore(RecordKey key, long nowMs) {
        Topic topic =
                kept.topics()
                        .name(key.topicId())
                        .map(n -> new Topic(key.topicId(), n))
                        .orElse(null);
        if (topic == null || kept.isMoving(key.group(), topic)) {
            return Optional.empty();
        }
        Map<Integer, Offset> offsets =
                kept.record(key).offsets().stream()
                        .collect(Collectors.toMap(Offset::partition, each -> each));
        // A group that has expired may have been replaced by a group of another type.
        if (key.share() != groups.isShareGroup(key.group())) {
            return Optional.of(List.of());
        }
        if (key.share()) {
            return Optional.of(initialized(key.group(), topic, offsets.keySet()));
        }
        List<CoordinatorRecord> commits = new ArrayList<>();
        for (var present : fetch(key.group(), topic, List.copyOf(offsets.keySet()))) {
            if (isOpen(present)) {
                return Optional.empty();
            }
            if (present.committedOffset() < 0) {
                Offset offset = Objects.requireNonNull(offsets.get(present.partitionIndex()));
                commits.add(commit(key.group(), topic, offset, nowMs));
            }
        }
        return Optional.of(commits);
    }

    /** The commit gets the present time, so that it does not expire at once. */
    private static CoordinatorRecord commit(String group, Topic topic, Offset kept, long nowMs) {
        return GroupCoordinatorRecordHelpers.newOffsetCommitRecord(
                group,
                topic.name(),
                kept.partition(),
                new OffsetAndMetadata(
                        kept.offset(),
                        kept.leaderEpoch() < 0
                                ? OptionalInt.empty()
                                : OptionalInt.of(kept.leaderEpoch()),
                        kept.metadata(),
                        nowMs,
                        OptionalLong.empty(),
                        topic.id()));
    }

    /** The coordinator takes the name from its own metadata image, which may be older. */
    private List<CoordinatorRecord> initialized(String group, Topic topic, Set<Integer> all) {
        List<CoordinatorRecord> records =
                all.isEmpty()
                        ? List.of()
                        : shard.initializeShareGroupState(group, Map.of(topic.id(), all)).records();
        for (CoordinatorRecord record : records) {
            var listed = (ShareGroupStatePartitionMetadataValue) record.value().message();
            listed.initializedTopics().stream()
                    .filter(each -> each.topicId().equals(topic.id()))
                    .forEach(each -> each.setTopicName(topic.name()));
        }
        return records;
    }

    /** An offset with another topic ID is reported as absent. */
    private List<OffsetFetchResponsePartitions> fetch(
            String group, Topic topic, List<Integer> partitions) {
        var wanted =
                new OffsetFetchRequestTopics()
                        .setName(topic.name())
                        .setTopicId(topic.id())
                        .setPartitionIndexes(partitions);
        var request = new OffsetFetchRequestGroup().setGroupId(group).setTopics(List.of(wanted));
        return shard.fetchOffsets(request, LATEST).topics().getFirst().partitions();
    }

    private static boolean isOpen(OffsetFetchResponsePartitions partition) {
        return partition.errorCode() == Errors.UNSTABLE_OFFSET_COMMIT.code();
    }
}
