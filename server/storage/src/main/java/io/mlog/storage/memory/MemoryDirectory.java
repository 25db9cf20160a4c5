package io.mlog.storage.memory;

import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;

/** A directory in memory: its present names, and the durable ones. Guarded by its store's lock. */
final class MemoryDirectory {
    /** The target of each name: a {@link MemoryInode} or a {@link MemoryDirectory}. */
    private final TreeMap<String, Object> names;

    private final TreeMap<String, Object> durable;

    /** Names that are equal in this order refer to the same file. */
    MemoryDirectory(Comparator<? super String> order) {
        names = new TreeMap<>(order);
        durable = new TreeMap<>(order);
    }

    /** An empty directory that compares names as this one does. */
    MemoryDirectory newChild() {
        return new MemoryDirectory(names.comparator());
    }

    Map<String, Object> names() {
        return names;
    }

    void sync() {
        durable.clear();
        durable.putAll(names);
    }

    boolean isSynced() {
        return durable.equals(names);
    }

    void loseUnsynced() {
        names.clear();
        names.putAll(durable);
    }
}
