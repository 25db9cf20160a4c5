package io.mlog.tiering.read;

import io.mlog.model.TopicIdPartition;
import io.mlog.tiering.read.RemoteReader.Position;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The downloads that wait for a thread or for room in the cache, oldest first. Guarded by the
 * monitor of its {@link RemoteReader}.
 */
final class DownloadQueue {
    /**
     * Beyond this size, a partition that has an entry gets no further one. Its other readers are
     * woken together with the reader of that entry.
     */
    private static final int MOST_ENTRIES = 256;

    private final Map<Position, Entry> entries = new LinkedHashMap<>();
    private final Set<Position> preferred = new LinkedHashSet<>();
    private final Map<TopicIdPartition, Integer> counts = new HashMap<>();

    /**
     * A position that a reader has missed.
     *
     * @param missedMs when that last happened
     */
    record Entry(Position at, long limitOffset, long missedMs) {}

    boolean isEmpty() {
        return entries.isEmpty();
    }

    /** An entry for the same position is replaced, and keeps its turn. */
    void add(Entry entry) {
        TopicIdPartition partition = entry.at.partition();
        if (entries.replace(entry.at, entry) == null
                && (entries.size() < MOST_ENTRIES || !counts.containsKey(partition))) {
            entries.put(entry.at, entry);
            counts.merge(partition, 1, Integer::sum);
        }
    }

    /** For a download that had its turn, and found no room. */
    void addFirst(Entry entry) {
        add(entry);
        if (entries.containsKey(entry.at)) {
            preferred.add(entry.at);
        }
    }

    Entry removeFirst() {
        Position at = (preferred.isEmpty() ? entries.keySet() : preferred).iterator().next();
        Entry first = Objects.requireNonNull(entries.get(at));
        remove(at);
        return first;
    }

    void remove(Position at) {
        if (entries.remove(at) != null) {
            preferred.remove(at);
            counts.computeIfPresent(at.partition(), (_, count) -> count == 1 ? null : count - 1);
        }
    }
}
