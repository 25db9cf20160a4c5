package io.mlog.groups.journal;

import io.mlog.services.groups.CommittedOffset;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The last written offset for each partition of each group, with its time, which Kafka's
 * coordinator does not return; 20 bytes for a partition. It may be newer than the committed one
 * while a commit is being replicated. Any thread; one lock.
 */
public final class OffsetTable {
    /** No offset was written. */
    public static final long NONE = -1;

    private static final int OFFSET = 0;
    private static final int TIME = 1;

    private final Map<String, Map<String, PartitionTable>> groups = new HashMap<>();

    /** Stores a commit and returns the offset before it, or {@link #NONE}. */
    public synchronized long put(
            String group, String topic, int partition, long offset, long atMs) {
        PartitionTable table =
                groups.computeIfAbsent(group, name -> HashMap.newHashMap(1))
                        .computeIfAbsent(topic, name -> new PartitionTable(2));
        int row = table.find(partition);
        long before = row < 0 ? NONE : table.value(row, OFFSET);
        if (row < 0) {
            row = table.add(partition);
        }
        table.set(row, OFFSET, offset);
        table.set(row, TIME, atMs);
        return before;
    }

    /** Removes an offset and returns it, or {@link #NONE}. */
    public synchronized long remove(String group, String topic, int partition) {
        Map<String, PartitionTable> topics = groups.get(group);
        PartitionTable table = table(group, topic);
        int row = table == null ? -1 : table.find(partition);
        if (topics == null || table == null || row < 0) {
            return NONE;
        }
        long before = table.value(row, OFFSET);
        table.remove(row);
        if (table.size() == 0) {
            topics.remove(topic);
            if (topics.isEmpty()) {
                groups.remove(group);
            }
        }
        return before;
    }

    /** Whether the group has any offset. */
    public synchronized boolean has(String group) {
        return groups.containsKey(group);
    }

    /** The last written offset, or {@link #NONE}. */
    public synchronized long offset(String group, String topic, int partition) {
        PartitionTable table = table(group, topic);
        int row = table == null ? -1 : table.find(partition);
        return table == null || row < 0 ? NONE : table.value(row, OFFSET);
    }

    /** The last written offset with its time. */
    public synchronized Optional<CommittedOffset> committed(
            String group, String topic, int partition) {
        PartitionTable table = table(group, topic);
        int row = table == null ? -1 : table.find(partition);
        return table == null || row < 0 || table.value(row, OFFSET) == NONE
                ? Optional.empty()
                : Optional.of(
                        new CommittedOffset(table.value(row, OFFSET), table.value(row, TIME)));
    }

    private @Nullable PartitionTable table(String group, String topic) {
        return groups.getOrDefault(group, Map.of()).get(topic);
    }

    /** Removes everything. */
    public synchronized void clear() {
        groups.clear();
    }
}
