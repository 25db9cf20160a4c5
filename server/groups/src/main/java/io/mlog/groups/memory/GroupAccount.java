package io.mlog.groups.memory;

import io.mlog.groups.journal.PartitionTable;
import io.mlog.model.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.coordinator.group.generated.GroupMetadataKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.jspecify.annotations.Nullable;

/**
 * The heap that one group takes when it is loaded, and the keys of its records. Guarded by its
 * {@link PartitionLedger}.
 */
final class GroupAccount {
    /** What this account itself takes, for each of its parts. */
    private static final int OWN_BYTES = 260;

    private static final int OWN_BYTES_PER_TOPIC = 120;
    private static final int OWN_BYTES_PER_OFFSET = 15;

    final String name;

    /** Earlier records with this group's name belong to a group that was deleted. */
    final long firstLogOffset;

    /** Whether the coordinator has the group. */
    boolean loaded = true;

    /** Whether any record of the group counts. */
    boolean recorded;

    long lastWriteMs;

    /** The most that members took while there was room for growth, or according to the log. */
    long usualMemberBytes;

    /** Reserved for requests of members that the coordinator has not answered yet. */
    long reservedMemberBytes;

    /** The bytes of each offset's metadata, by topic. */
    private final Map<String, PartitionTable> offsets = HashMap.newHashMap(1);

    /** The same for open transactions, by producer id. */
    private Map<Long, Map<TopicPartition, Long>> pending = Map.of();

    SharePartitions sharePartitions = SharePartitions.NONE;

    private @Nullable MemberAccount members;
    private long bytes;
    private int offsetCount;

    GroupAccount(String name, long firstLogOffset) {
        this.name = name;
        this.firstLogOffset = firstLogOffset;
        bytes = HeapCosts.group(name);
    }

    long bytes() {
        return bytes + memberBytes() + sharePartitions.bytes();
    }

    long memberBytes() {
        return members == null ? 0 : members.bytes();
    }

    /** What the group takes now; only this account is in memory while it is not loaded. */
    long residentBytes() {
        return loaded
                ? bytes()
                : OWN_BYTES
                        + HeapCosts.text(name)
                        + (long) OWN_BYTES_PER_TOPIC
                                * (offsets.size() + sharePartitions.topicIds().size())
                        + (long) OWN_BYTES_PER_OFFSET * offsetCount;
    }

    MemberAccount members() {
        if (members == null) {
            members = new MemberAccount();
        }
        return members;
    }

    void dropEmptyMembers() {
        if (members != null && members.isEmpty()) {
            members = null;
        }
    }

    boolean hasMembers() {
        return members != null && members.hasMembers();
    }

    boolean isEmpty() {
        return offsets.isEmpty() && pending.isEmpty() && (members == null || members.isEmpty());
    }

    boolean hasTopic(String topic) {
        return offsets.containsKey(topic);
    }

    boolean hasPendingOffsets(String topic) {
        return pending.values().stream()
                .flatMap(staged -> staged.keySet().stream())
                .anyMatch(at -> at.topic().equals(topic));
    }

    /** The bytes of that offset's metadata; negative when there is no such offset. */
    long metadataBytes(String topic, int partition) {
        PartitionTable table = offsets.get(topic);
        int row = table == null ? -1 : table.find(partition);
        return table == null || row < 0 ? -1 : table.value(row, 0);
    }

    void commit(String topic, int partition, long metadataBytes) {
        PartitionTable table = offsets.get(topic);
        if (table == null) {
            table = new PartitionTable(1);
            offsets.put(topic, table);
            bytes += HeapCosts.topic(topic);
        }
        int row = table.find(partition);
        if (row < 0) {
            row = table.add(partition);
            offsetCount++;
            bytes += HeapCosts.OFFSET;
        } else {
            bytes -= table.value(row, 0);
        }
        table.set(row, 0, metadataBytes);
        bytes += metadataBytes;
    }

    /** A tombstone also deletes the offset from open transactions. */
    void delete(String topic, int partition) {
        for (Map<TopicPartition, Long> staged : pending.values()) {
            Long metadataBytes = staged.remove(new TopicPartition(topic, partition));
            if (metadataBytes != null) {
                bytes -= HeapCosts.pendingOffset(name, topic, metadataBytes);
            }
        }
        if (!pending.isEmpty()) {
            pending.values().removeIf(Map::isEmpty);
        }
        PartitionTable table = offsets.get(topic);
        int row = table == null ? -1 : table.find(partition);
        if (table == null || row < 0) {
            return;
        }
        bytes -= HeapCosts.OFFSET + table.value(row, 0);
        offsetCount--;
        table.remove(row);
        if (table.size() == 0) {
            offsets.remove(topic);
            bytes -= HeapCosts.topic(topic);
        }
    }

    void stage(long producerId, String topic, int partition, long metadataBytes) {
        if (pending.isEmpty()) {
            pending = new HashMap<>();
        }
        Long before =
                pending.computeIfAbsent(producerId, _ -> new HashMap<>())
                        .put(new TopicPartition(topic, partition), metadataBytes);
        bytes +=
                HeapCosts.pendingOffset(name, topic, metadataBytes)
                        - (before == null ? 0 : HeapCosts.pendingOffset(name, topic, before));
    }

    /**
     * A later commit outside of the transaction may count instead, so the larger one is assumed.
     */
    void endTransaction(long producerId, boolean commit) {
        Map<TopicPartition, Long> staged = pending.isEmpty() ? null : pending.remove(producerId);
        if (staged == null) {
            return;
        }
        staged.forEach((at, metadataBytes) -> {
            bytes -= HeapCosts.pendingOffset(name, at.topic(), metadataBytes);
            if (commit) {
                commit(
                        at.topic(),
                        at.partition(),
                        Math.max(metadataBytes, metadataBytes(at.topic(), at.partition())));
            }
        });
    }

    /** An upper estimate of the size of the tombstones of all offsets. */
    long tombstoneBytes() {

        long total = 0;
        for (Map.Entry<String, PartitionTable> topic : offsets.entrySet()) {
            total += topic.getValue().size() * HeapCosts.tombstone(name, topic.getKey());
        }
        return total;
    }

    /** The partitions with a committed offset or one in an open transaction. */
    List<TopicPartition> partitions() {
        Set<TopicPartition> partitions = new LinkedHashSet<>();
        offsets.forEach((topic, table) -> {
            for (int row = table.size() - 1; row >= 0; row--) {
                partitions.add(new TopicPartition(topic, table.partition(row)));
            }
        });
        pending.values().forEach(staged -> partitions.addAll(staged.keySet()));
        return List.copyOf(partitions);
    }

    /** The keys whose tombstones, in this order, delete the group. */
    List<ApiMessage> keys() {
        List<ApiMessage> keys = new ArrayList<>();
        for (TopicPartition at : partitions()) {
            keys.add(
                    new OffsetCommitKey()
                            .setGroup(name)
                            .setTopic(at.topic())
                            .setPartition(at.partition()));
        }
        if (members != null) {
            members.keys().forEach(keys::add);
        }
        keys.add(new GroupMetadataKey().setGroup(name));
        return keys;
    }
}
