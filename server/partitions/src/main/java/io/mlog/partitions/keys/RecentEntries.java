package io.mlog.partitions.keys;

import static io.mlog.storage.runs.RunSearch.NONE;

import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.storage.runs.Entries;

/**
 * The entries of a leader's last records, including uncommitted ones, in a hash table. It has all
 * entries from {@link #startOffset} up to {@link #endOffset}. It is only a cache of a short part of
 * the log, so it can be dropped at any time.
 *
 * <p>Guarded by its monitor, under which nothing blocks.
 */
final class RecentEntries {
    static final int MAX_ENTRIES = 1 << 17;

    /** So many are granted even if the budget has nothing to lend, so that reads can continue. */
    private static final int MIN_ENTRIES = 1 << 6;

    private static final int ENTRY_BYTES = 2 * Long.BYTES + 2 * Integer.BYTES;

    private final int leaderEpoch;
    private final long generation;
    private final SortKeys sortKeys;
    private final MemoryBudget memory;

    private volatile long startOffset;
    private volatile long endOffset;
    private long[] keys = {};
    private long[] offsets = {};

    /** For each bucket, the number of its last entry, counted from 1. */
    private int[] heads = {};

    /** For each entry, the number of the previous entry in its bucket. */
    private int[] previous = {};

    private int size;
    private boolean released;

    /** Is valid in this leader epoch and this generation of the runs. */
    RecentEntries(
            int leaderEpoch, long generation, SortKeys sortKeys, long offset, MemoryBudget memory) {
        this.leaderEpoch = leaderEpoch;
        this.generation = generation;
        this.sortKeys = sortKeys;
        this.memory = memory;
        this.startOffset = offset;
        this.endOffset = offset;
    }

    boolean isOf(int otherEpoch, long otherGeneration) {
        return leaderEpoch == otherEpoch && generation == otherGeneration;
    }

    long generation() {
        return generation;
    }

    SortKeys sortKeys() {
        return sortKeys;
    }

    /** Only rises. */
    long startOffset() {
        return startOffset;
    }

    long endOffset() {
        return endOffset;
    }

    /**
     * Adds the entries of the offsets from an earlier {@link #endOffset} up to {@code end}.
     *
     * @return false if there is no memory for them
     */
    synchronized boolean addAll(Entries entries, long end) {
        if (end <= endOffset) {
            return true;
        }
        if (released || !reserve(size + entries.size())) {
            return false;
        }
        for (int i = 0; i < entries.size(); i++) {
            if (entries.offset(i) >= endOffset) {
                add(entries.sortKey(i), entries.offset(i));
            }
        }
        endOffset = end;
        return true;
    }

    /** The highest offset of the sort key from {@code from} up to {@code end}. */
    synchronized long last(long sortKey, long from, long end) {
        for (int entry = head(sortKey); entry >= 0; entry = previous[entry] - 1) {
            if (keys[entry] == sortKey && offsets[entry] < end) {
                return offsets[entry] >= from ? offsets[entry] : NONE;
            }
        }
        return NONE;
    }

    /** The lowest offset of the sort key from {@code from} up to {@code end}. */
    synchronized long first(long sortKey, long from, long end) {
        long first = NONE;
        for (int entry = head(sortKey); entry >= 0; entry = previous[entry] - 1) {
            if (keys[entry] == sortKey && offsets[entry] >= from && offsets[entry] < end) {
                first = offsets[entry];
            }
        }
        return first;
    }

    synchronized long count(long sortKey, long from, long end) {
        long count = 0;
        for (int entry = head(sortKey); entry >= 0; entry = previous[entry] - 1) {
            if (keys[entry] == sortKey && offsets[entry] >= from && offsets[entry] < end) {
                count++;
            }
        }
        return count;
    }

    /** Drops the entries below an offset, because runs have them or their records are deleted. */
    synchronized void dropBelow(long offset) {
        if (offset <= startOffset || released) {
            return;
        }
        startOffset = offset;
        endOffset = Math.max(endOffset, offset);
        int kept = 0;
        for (int i = 0; i < size; i++) {
            kept += offsets[i] >= offset ? 1 : 0;
        }
        int capacity = Math.min(keys.length, capacityFor(kept));
        memory.add(MemoryKind.KEY_INDEX, (long) (capacity - keys.length) * ENTRY_BYTES);
        resize(capacity);
    }

    /** Returns the memory to the budget. Readers that have begun can still finish. */
    synchronized void release() {
        if (!released) {
            released = true;
            memory.add(MemoryKind.KEY_INDEX, (long) -keys.length * ENTRY_BYTES);
        }
    }

    private boolean reserve(int entries) {
        if (entries <= keys.length) {
            return true;
        }
        int capacity = capacityFor(entries);
        long bytes = (long) (capacity - keys.length) * ENTRY_BYTES;
        if (capacity == MIN_ENTRIES) {
            memory.add(MemoryKind.KEY_INDEX, bytes);
        } else if (capacity > MAX_ENTRIES || !memory.tryAdd(MemoryKind.KEY_INDEX, bytes)) {
            return false;
        }
        resize(capacity);
        return true;
    }

    private static int capacityFor(int entries) {
        return Integer.highestOneBit(2 * Math.max(MIN_ENTRIES, entries) - 1);
    }

    private void resize(int capacity) {
        long[] oldKeys = keys;
        long[] oldOffsets = offsets;
        int oldSize = size;
        keys = new long[capacity];
        offsets = new long[capacity];
        heads = new int[capacity];
        previous = new int[capacity];
        size = 0;
        for (int i = 0; i < oldSize; i++) {
            if (oldOffsets[i] >= startOffset) {
                add(oldKeys[i], oldOffsets[i]);
            }
        }
    }

    private void add(long sortKey, long offset) {
        int bucket = (int) sortKey & (heads.length - 1);
        keys[size] = sortKey;
        offsets[size] = offset;
        previous[size] = heads[bucket];
        heads[bucket] = ++size;
    }

    private int head(long sortKey) {
        return size == 0 ? -1 : heads[(int) sortKey & (heads.length - 1)] - 1;
    }
}
