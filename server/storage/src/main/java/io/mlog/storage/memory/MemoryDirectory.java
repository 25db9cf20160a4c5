package io.mlog.storage.memory;

import java.util.Map;
import java.util.TreeMap;

/** A directory in memory: its present names, and the durable ones. Guarded by its store's lock. */
final class MemoryDirectory {
    /** The target of each name: a {@link MemoryInode} or a {@link MemoryDirectory}. */
    private final TreeMap<String, Object> names = new TreeMap<>();

    private final TreeMap<String, Object> durable = new TreeMap<>();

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
