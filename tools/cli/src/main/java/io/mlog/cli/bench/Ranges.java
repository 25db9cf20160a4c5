package io.mlog.cli.bench;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** A set of numbers that is small when most of them are consecutive. One thread. */
final class Ranges {
    /** The end of each range, exclusive, by its first number. Ranges do not overlap. */
    private final NavigableMap<Long, Long> ends = new TreeMap<>();

    /** Adds the numbers from {@code first} up to {@code end}, none of which is in the set. */
    void add(long first, long end) {
        if (first < end) {
            Map.Entry<Long, Long> before = ends.lowerEntry(first);
            ends.put(before != null && before.getValue() == first ? before.getKey() : first, end);
        }
    }

    /** Removes a number; returns whether it was in the set. */
    boolean remove(long number) {
        Map.Entry<Long, Long> range = ends.floorEntry(number);
        if (range == null || number >= range.getValue()) {
            return false;
        }
        long first = range.getKey();
        long end = range.getValue();
        ends.remove(first);
        add(first, number);
        add(number + 1, end);
        return true;
    }

    /** How many numbers of this set are from {@code first} up to {@code end}. */
    long countBetween(long first, long end) {
        long count = 0;
        Long from = ends.floorKey(first);
        for (Map.Entry<Long, Long> range :
                ends.subMap(from == null ? first : from, Math.max(first, end)).entrySet()) {
            count += Math.max(0, Math.min(end, range.getValue()) - Math.max(first, range.getKey()));
        }
        return count;
    }

    /** How many numbers of this set are below {@code end} and not in {@code others}. */
    long countExcept(Ranges others, long end) {
        long count = 0;
        for (Map.Entry<Long, Long> range : ends.headMap(end).entrySet()) {
            long to = Math.min(end, range.getValue());
            count += to - range.getKey() - others.countBetween(range.getKey(), to);
        }
        return count;
    }
}
