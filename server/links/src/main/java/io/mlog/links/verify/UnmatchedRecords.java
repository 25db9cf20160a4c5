package io.mlog.links.verify;

import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import java.util.Arrays;
import java.util.OptionalLong;

/**
 * The records of a compacted partition that only one cluster has, and that no later record has
 * replaced so far: at most one for each key. A hash table with linear probing, in up to half of the
 * memory for work on records. One thread at a time.
 */
final class UnmatchedRecords implements AutoCloseable {
    private static final int SLOT_BYTES = 2 * Long.BYTES;
    private static final int FIRST_SLOTS = 64;
    private static final int MAX_SLOTS = 1 << 26;

    private final MemoryBudget memory;
    private long[] keys = {};

    /** The offset plus one, negated if this cluster has the record. Zero marks a free slot. */
    private long[] records = {};

    private int size;
    private long overflow;

    UnmatchedRecords(MemoryBudget memory) {
        this.memory = memory;
    }

    /** Takes a record that only one cluster has. Records must arrive in the order of offsets. */
    void add(Page.Entry record, boolean onSource) {
        if (!record.keyed() || record.outcome() == Page.Outcome.ABORTED) {
            return;
        }
        long earlier = find(record.keyHash());
        if (record.tombstone()) {
            // A cluster that lacks the tombstone must also lack the record that it deletes.
            if ((earlier > 0) == onSource) {
                remove(record.keyHash());
            }
        } else if (earlier != 0 || size < keys.length / 4 * 3 || grow()) {
            size += earlier == 0 ? 1 : 0;
            put(record.keyHash(), encode(record, onSource));
        } else {
            overflow++;
        }
    }

    /** Forgets the record that this later one replaces. */
    void replaceBy(Page.Entry later) {
        if (later.keyed() && later.outcome() == Page.Outcome.COMMITTED) {
            remove(later.keyHash());
        }
    }

    boolean contains(Page.Entry record, boolean onSource) {
        return find(record.keyHash()) == encode(record, onSource);
    }

    /** The lowest offset in that cluster that is not below {@code from}. */
    OptionalLong firstOffset(long from, boolean onSource) {
        return Arrays.stream(records)
                .map(record -> (onSource ? record : -record) - 1)
                .filter(offset -> offset >= from)
                .min();
    }

    boolean isEmpty() {
        return size == 0;
    }

    /** The number of records for which there was no memory. */
    long overflow() {
        return overflow;
    }

    private static long encode(Page.Entry record, boolean onSource) {
        return onSource ? record.offset() + 1 : -record.offset() - 1;
    }

    private long find(long key) {
        return size == 0 ? 0 : records[slot(key)];
    }

    private void put(long key, long record) {
        int slot = slot(key);
        keys[slot] = key;
        records[slot] = record;
    }

    private void remove(long key) {
        if (find(key) == 0) {
            return;
        }
        int freed = slot(key);
        records[freed] = 0;
        size--;
        // A search for one of the following keys would stop at the free slot.
        for (int slot = after(freed); records[slot] != 0; slot = after(slot)) {
            long record = records[slot];
            records[slot] = 0;
            put(keys[slot], record);
        }
    }

    private int slot(long key) {
        int slot = Long.hashCode(key) & (keys.length - 1);
        while (records[slot] != 0 && keys[slot] != key) {
            slot = after(slot);
        }
        return slot;
    }

    private int after(int slot) {
        return (slot + 1) & (keys.length - 1);
    }

    private boolean grow() {
        int slots = Math.max(FIRST_SLOTS, 2 * keys.length);
        long bytes = (long) SLOT_BYTES * slots;
        if (slots > MAX_SLOTS
                || bytes > memory.shareBytes(MemoryKind.WORK) / 2
                || !memory.addWithinShare(MemoryKind.WORK, bytes)) {
            return false;
        }
        long[] oldKeys = keys;
        long[] oldRecords = records;
        reset(slots);
        for (int slot = 0; slot < oldKeys.length; slot++) {
            if (oldRecords[slot] != 0) {
                put(oldKeys[slot], oldRecords[slot]);
            }
        }
        return true;
    }

    private void reset(int slots) {
        memory.add(MemoryKind.WORK, (long) -SLOT_BYTES * keys.length);
        keys = new long[slots];
        records = new long[slots];
    }

    /** Releases the memory. The empty table can then be used for another partition. */
    @Override
    public void close() {
        reset(0);
        size = 0;
        overflow = 0;
    }
}
