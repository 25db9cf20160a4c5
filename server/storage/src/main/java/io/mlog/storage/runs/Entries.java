package io.mlog.storage.runs;

import java.util.Arrays;

/** A growing list of sort keys with offsets, which must be added in offset order. One thread. */
public final class Entries {
    /** The memory of one entry while the list is sorted. */
    public static final int SORTING_BYTES = 2 * Run.ENTRY_BYTES + Integer.BYTES;

    private static final int MAX_INSERTION_SORT = 24;
    private static final int MAX_RADIX_BITS = 16;

    /** Each sort key is followed by its offset. */
    private long[] pairs;

    private int size;

    public Entries(int expectedEntries) {
        pairs = new long[2 * Math.max(1, expectedEntries)];
    }

    public void add(long sortKey, long offset) {
        if (2 * size == pairs.length) {
            pairs = Arrays.copyOf(pairs, 2 * pairs.length);
        }
        pairs[2 * size] = sortKey;
        pairs[2 * size + 1] = offset;
        size++;
    }

    public int size() {
        return size;
    }

    public long sortKey(int entry) {
        return pairs[2 * entry];
    }

    public long offset(int entry) {
        return pairs[2 * entry + 1];
    }

    /** Sorts by sort key. The sort is stable, so the offsets of each key stay in order. */
    void sort() {
        if (size > MAX_INSERTION_SORT) {
            distribute(0, size, new long[2 * size]);
        }
        insertionSort();
    }

    /**
     * A radix sort on the highest bits that differ, which leaves small buckets unsorted. Hashes
     * need only one pass.
     */
    private void distribute(int from, int to, long[] spare) {
        long min = Long.MAX_VALUE;
        long max = Long.MIN_VALUE;
        for (int i = from; i < to; i++) {
            min = Math.min(min, sortKey(i));
            max = Math.max(max, sortKey(i));
        }
        if (min == max) {
            return;
        }
        int bits = Math.min(MAX_RADIX_BITS, Integer.SIZE - Integer.numberOfLeadingZeros(to - from));
        int shift = Math.max(0, Long.SIZE - Long.numberOfLeadingZeros(max - min) - bits);
        int[] ends = new int[(1 << bits) + 1];
        for (int i = from; i < to; i++) {
            ends[(int) ((sortKey(i) - min) >>> shift) + 1]++;
        }
        ends[0] = from;
        for (int bucket = 1; bucket < ends.length; bucket++) {
            ends[bucket] += ends[bucket - 1];
        }
        for (int i = from; i < to; i++) {
            int target = ends[(int) ((sortKey(i) - min) >>> shift)]++;
            spare[2 * target] = sortKey(i);
            spare[2 * target + 1] = offset(i);
        }
        System.arraycopy(spare, 2 * from, pairs, 2 * from, 2 * (to - from));
        int start = from;
        for (int end : ends) {
            if (end - start > MAX_INSERTION_SORT) {
                distribute(start, end, spare);
            }
            start = end;
        }
    }

    private void insertionSort() {
        for (int i = 1; i < size; i++) {
            long sortKey = sortKey(i);
            long offset = offset(i);
            int at = i;
            for (; at > 0 && sortKey(at - 1) > sortKey; at--) {
                pairs[2 * at] = sortKey(at - 1);
                pairs[2 * at + 1] = offset(at - 1);
            }
            pairs[2 * at] = sortKey;
            pairs[2 * at + 1] = offset;
        }
    }
}
