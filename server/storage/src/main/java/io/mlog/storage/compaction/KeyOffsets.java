package io.mlog.storage.compaction;

import io.mlog.records.RawRecords;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * The last offset of each key, in memory of a fixed size: 24 bytes a key, whatever its length. Two
 * keys count as equal when the first 16 bytes of their SHA-256 are equal; different keys with this
 * property cannot be constructed and do not occur by chance. Owned by the thread that compacts.
 *
 * <p>A hash table with open addressing; a slot is 16 bytes of hash and the offset plus one, 0 when
 * the slot is free. The table counts as full at four fifths of its slots: new keys are then
 * refused.
 */
final class KeyOffsets {
    private static final int SLOT_LONGS = 3;
    private static final int SLOT_BYTES = SLOT_LONGS * Long.BYTES;
    private static final int LEAST_SLOTS = 64;

    private final int mostSlots;
    private final MessageDigest digest;
    private final byte[] hash = new byte[32];
    private final ByteBuffer hashLongs = ByteBuffer.wrap(hash);
    private long[] table = new long[0];
    private int slots;
    private int mostKeys;
    private int keys;

    /**
     * @param maxBytes most memory for the table
     */
    KeyOffsets(long maxBytes) {
        mostSlots = Math.clamp(maxBytes / SLOT_BYTES, 2, Integer.MAX_VALUE / SLOT_LONGS - 8);
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }

    /**
     * Removes all keys.
     *
     * @param expectedKeys most keys that will be added; a low number saves memory
     */
    void reset(long expectedKeys) {
        long wanted = Math.max(LEAST_SLOTS, expectedKeys + expectedKeys / 4 + 1);
        slots = (int) Math.min(mostSlots, wanted);
        if (table.length < slots * SLOT_LONGS) {
            table = new long[slots * SLOT_LONGS];
        } else {
            Arrays.fill(table, 0, slots * SLOT_LONGS, 0);
        }
        mostKeys = Math.max(1, (int) (slots * 4L / 5));
        keys = 0;
    }

    /** Reads the present record's key for {@link #put} or {@link #get}; false if it has none. */
    boolean select(RawRecords record) {
        digest.reset();
        return record.readKey(digest::update);
    }

    /** Takes a whole key for {@link #put} or {@link #get}. */
    KeyOffsets select(ByteBuffer key) {
        digest.reset();
        digest.update(key.duplicate());
        return this;
    }

    int size() {
        return keys;
    }

    /**
     * Stores the offset of the selected key and replaces its earlier one.
     *
     * @return false, and nothing is stored, when the key is new and the table is full
     */
    boolean put(long offset) {
        int slot = find();
        if (table[slot + 2] == 0) {
            if (keys == mostKeys) {
                return false;
            }
            table[slot] = hashLongs.getLong(0);
            table[slot + 1] = hashLongs.getLong(Long.BYTES);
            keys++;
        }
        table[slot + 2] = offset + 1;
        return true;
    }

    /** The last offset of the selected key, -1 when it is not known. */
    long get() {
        return keys == 0 ? -1 : table[find() + 2] - 1;
    }

    /** Index of the key's slot, or of the free slot for it. */
    private int find() {
        try {
            digest.digest(hash, 0, hash.length);
        } catch (java.security.DigestException e) {
            throw new IllegalStateException("the buffer is too small for a SHA-256 digest", e);
        }
        long high = hashLongs.getLong(0);
        long low = hashLongs.getLong(Long.BYTES);
        int slot = (int) Long.remainderUnsigned(high, slots);
        while (true) {
            int at = slot * SLOT_LONGS;
            boolean free = table[at + 2] == 0;
            if (free || (table[at] == high && table[at + 1] == low)) {
                return at;
            }
            slot = slot + 1 == slots ? 0 : slot + 1;
        }
    }
}
