package io.mlog.systemtests.transcripts;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/** Offsets with the same delivery count: {@code [PARTITION/]FIRST[-LAST]#COUNT} in a transcript. */
record Delivered(int partition, long first, long last, int count) {
    long size() {
        return last - first + 1;
    }

    /** Sorts and joins the ranges, so that it does not matter how many responses brought them. */
    static String joined(List<Delivered> ranges) {
        List<Delivered> joined = new ArrayList<>();
        Comparator<Delivered> order =
                Comparator.comparingInt(Delivered::partition).thenComparingLong(Delivered::first);
        for (Delivered next : ranges.stream().sorted(order).toList()) {
            boolean continues = !joined.isEmpty() && next.continues(joined.getLast());
            long first = continues ? joined.removeLast().first : next.first;
            joined.add(new Delivered(next.partition, first, next.last, next.count));
        }
        return joined.stream().map(Delivered::toString).collect(Collectors.joining(" "));
    }

    private boolean continues(Delivered previous) {
        return partition == previous.partition
                && count == previous.count
                && first == previous.last + 1;
    }

    static String prefix(int partition) {
        return partition == 0 ? "" : partition + "/";
    }

    static String range(long first, long last) {
        return first == last ? Long.toString(first) : first + "-" + last;
    }

    @Override
    public String toString() {
        return prefix(partition) + range(first, last) + "#" + count;
    }
}
