package io.mlog.core.packed;

import java.util.Arrays;

/**
 * A map from bytes to bytes, in the order in which the keys were last put. The entries follow each
 * other in one array, and an open-addressing index holds their positions. An entry costs its bytes
 * plus a fifth, and about nine bytes more. One thread at a time.
 *
 * <p>A put appends the entry and marks the previous one as removed. When the array or the index is
 * full, both are rebuilt without the removed entries. A position is valid until the next {@link
 * #put} or {@link #trim}.
 *
 * <pre>
 * varint  length of the rest × 2, plus 1 if the entry is removed
 * varint  length of the key
 *         key, value
 * </pre>
 */
public final class PackedTable {
    /** The position of no entry. */
    public static final int NONE = -1;

    /** Small tables get more spare room, so that busy keys cause few rebuilds. */
    private static final int SMALL_BYTES = 512;

    private final long hashSeed;
    private byte[] entries = {};

    /** Position plus one; 0 is a free slot. A removed entry keeps its slot until a rebuild. */
    private int[] slots = new int[2];

    private int usedSlots;
    private int head;
    private int end;
    private int size;
    private int liveBytes;

    /**
     * @param hashSeed a number that clients do not choose, so that they cannot choose collisions
     */
    public PackedTable(long hashSeed) {
        this.hashSeed = hashSeed;
    }

    public int size() {
        return size;
    }

    /** The heap that the arrays take now. */
    public long heapBytes() {
        return entries.length + (long) Integer.BYTES * slots.length;
    }

    /** The heap that the arrays of a large table take after a rebuild. */
    public long neededBytes() {
        return liveBytes * 6L / 5 + size * 32L / 5;
    }

    /** The part of {@link #neededBytes} that is due to this entry. */
    public long neededBytes(int position) {
        return (endOf(position) - position) * 6L / 5 + 7;
    }

    /** The position of the key's entry, or {@link #NONE}. */
    public int find(Packer key) {
        int position = slots[slotOf(key)] - 1;
        return position == NONE || isRemoved(position) ? NONE : position;
    }

    /** Adds or replaces an entry, which becomes the last one. */
    public void put(Packer key, Packer value) {
        int slot = slotOf(key);
        int previous = slots[slot] - 1;
        if (previous != NONE && !isRemoved(previous)) {
            remove(previous);
            if (endOf(previous) == end) {
                end = previous;
                head = Math.min(head, end);
            }
        }
        int rest = Packer.sizeOfUnsigned(key.length()) + key.length() + value.length();
        int total = Packer.sizeOfUnsigned(2 * rest) + rest;
        if (total > entries.length - end || (previous == NONE && isCrowded())) {
            rebuild(total);
            slot = slotOf(key);
        }
        int at = new Packer(entries, end).unsigned(2L * rest).unsigned(key.length()).length();
        System.arraycopy(key.bytes(), 0, entries, at, key.length());
        System.arraycopy(value.bytes(), 0, entries, at + key.length(), value.length());
        usedSlots += slots[slot] == 0 ? 1 : 0;
        slots[slot] = end + 1;
        end += total;
        liveBytes += total;
        size++;
    }

    /** Removes an entry. {@link #next} still accepts its position. */
    public void remove(int position) {
        entries[position] |= 1;
        liveBytes -= endOf(position) - position;
        size--;
    }

    /** The position of the entry that was put longest ago, or {@link #NONE}. */
    public int first() {
        head = skipRemoved(head);
        return head == end ? NONE : head;
    }

    /** The position of the following entry, or {@link #NONE}. */
    public int next(int position) {
        int next = skipRemoved(endOf(position));
        return next == end ? NONE : next;
    }

    /** Reads the key, and then the value. */
    public Unpacker read(int position) {
        Unpacker in = afterLength(position);
        in.unsigned();
        return in;
    }

    /** A copy of the key. */
    public byte[] key(int position) {
        Unpacker in = afterLength(position);
        int length = (int) in.unsigned();
        return Arrays.copyOfRange(entries, in.position(), in.position() + length);
    }

    /** Reads the value. */
    public Unpacker value(int position) {
        Unpacker in = afterLength(position);
        int length = (int) in.unsigned();
        return new Unpacker(entries, in.position() + length);
    }

    /** Releases the memory of removed entries, if that is worth a rebuild. */
    public void trim() {
        if (!fits(entries.length, roomFor(liveBytes)) && roomFor(liveBytes) < entries.length) {
            rebuild(0);
        }
    }

    /** A copy without an index: it can only be read in order. */
    public PackedTable copyForReading() {
        PackedTable copy = new PackedTable(hashSeed);
        copy.entries = Arrays.copyOfRange(entries, head, end);
        copy.end = end - head;
        copy.size = size;
        return copy;
    }

    private void rebuild(int extraBytes) {
        byte[] old = entries;
        int wantedBytes = roomFor(liveBytes + extraBytes);
        byte[] target = fits(old.length, wantedBytes) ? old : new byte[wantedBytes];
        int wantedSlots = (int) (size * 8L / 5) + 4;
        if (fits(slots.length, wantedSlots)) {
            Arrays.fill(slots, 0);
        } else {
            slots = new int[wantedSlots];
        }
        int to = 0;
        for (int from = skipRemoved(head); from < end; ) {
            int length = endOf(from) - from;
            index(from, to);
            System.arraycopy(old, from, target, to, length);
            to += length;
            from = skipRemoved(from + length);
        }
        entries = target;
        head = 0;
        end = to;
        usedSlots = size;
    }

    private void index(int from, int to) {
        Unpacker in = afterLength(from);
        int keyLength = (int) in.unsigned();
        int slot = firstSlot(entries, in.position(), keyLength);
        while (slots[slot] != 0) {
            slot = nextSlot(slot);
        }
        slots[slot] = to + 1;
    }

    private static int roomFor(int bytes) {
        return Math.addExact(bytes, Math.max(bytes / 5, Math.min(bytes, SMALL_BYTES)));
    }

    /** Whether an array is close enough to the wanted length to be kept. */
    private static boolean fits(int length, int wanted) {
        return Math.abs(length - wanted) <= wanted / 16;
    }

    private boolean isCrowded() {
        return usedSlots + 1 > slots.length * 3L / 4;
    }

    /** The slot that has this key, or the free slot where it belongs. */
    private int slotOf(Packer key) {
        int slot = firstSlot(key.bytes(), 0, key.length());
        while (slots[slot] != 0 && !hasKey(slots[slot] - 1, key)) {
            slot = nextSlot(slot);
        }
        return slot;
    }

    private int firstSlot(byte[] bytes, int from, int length) {
        long hash = hashSeed;
        for (int i = from; i < from + length; i++) {
            hash = (hash ^ bytes[i]) * 0x9e3779b97f4a7c15L;
            hash ^= hash >>> 29;
        }
        return (int) ((((hash * 0x9e3779b97f4a7c15L) >>> 32) * slots.length) >>> 32);
    }

    private int nextSlot(int slot) {
        return slot + 1 == slots.length ? 0 : slot + 1;
    }

    private boolean hasKey(int position, Packer key) {
        Unpacker in = afterLength(position);
        int length = (int) in.unsigned();
        int from = in.position();
        return Arrays.equals(entries, from, from + length, key.bytes(), 0, key.length());
    }

    private boolean isRemoved(int position) {
        return (entries[position] & 1) != 0;
    }

    private int skipRemoved(int from) {
        int position = from;
        while (position < end && isRemoved(position)) {
            position = endOf(position);
        }
        return position;
    }

    private Unpacker afterLength(int position) {
        Unpacker in = new Unpacker(entries, position);
        in.unsigned();
        return in;
    }

    private int endOf(int position) {
        Unpacker in = new Unpacker(entries, position);
        int rest = (int) (in.unsigned() >>> 1);
        return in.position() + rest;
    }
}
