package io.mlog.admin;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The offsets of a dead-letter partition that a replay does not send again. One thread.
 *
 * <p>The set is stored as a commit. All offsets below the committed offset belong to it. The
 * commit's metadata describes the later offsets as alternating lengths of pending and replayed
 * ranges: offset 10 with {@code replayed:2,1,4,3} also includes 12 and 17 to 19. Losing the
 * metadata can therefore repeat a dead letter, but cannot skip one.
 */
final class ReplayedOffsets {
    private static final String PREFIX = "replayed:";
    private static final Pattern LENGTH = Pattern.compile("[0-9]{1,18}");

    /** From the first offset of each range to its exclusive end. Ranges do not touch. */
    private final NavigableMap<Long, Long> ranges = new TreeMap<>();

    /** Ignores metadata in any other format. */
    ReplayedOffsets(long committed, String metadata) {
        ranges.put(0L, committed);
        String[] lengths =
                metadata.startsWith(PREFIX)
                        ? metadata.substring(PREFIX.length()).split(",", -1)
                        : new String[0];
        if (Stream.of(lengths).allMatch(LENGTH.asMatchPredicate())) {
            long end = committed;
            for (int i = 0; i + 1 < lengths.length; i += 2) {
                long from = end + Long.parseLong(lengths[i]);
                end = from + Long.parseLong(lengths[i + 1]);
                add(from, end);
            }
        }
    }

    ReplayedOffsets copy() {
        return new ReplayedOffsets(nextPending(0), metadata());
    }

    /** The first offset at or after the given one that is not in the set. */
    long nextPending(long offset) {
        Map.Entry<Long, Long> range = ranges.floorEntry(offset);
        return range == null ? offset : Math.max(offset, range.getValue());
    }

    /** The number of offsets from {@code from} up to {@code to} that are not in the set. */
    long pendingBetween(long from, long to) {
        long pending = Math.max(0, to - from);
        for (Map.Entry<Long, Long> range : ranges.entrySet()) {
            pending -= Math.max(0, Math.min(to, range.getValue()) - Math.max(from, range.getKey()));
        }
        return pending;
    }

    void add(long from, long to) {
        if (from < to) {
            Map.Entry<Long, Long> before = ranges.floorEntry(from);
            long start = before != null && before.getValue() >= from ? before.getKey() : from;
            long end = nextPending(to);
            ranges.subMap(start, end).clear();
            ranges.put(start, end);
        }
    }

    /**
     * Records the outcome for the offsets from {@code from} to {@code to}. Offsets without a dead
     * letter of the group extend a neighboring range, but never begin one, which keeps the metadata
     * short.
     *
     * @param letters the offsets of the group's dead letters that were pending, in ascending order
     * @param finished those that are no longer pending
     */
    void record(long from, long to, List<Long> letters, Set<Long> finished) {
        finished.forEach(offset -> add(offset, offset + 1));
        long start = from;
        for (long offset : letters) {
            if (!finished.contains(offset)) {
                extend(start, offset);
                start = offset + 1;
            }
        }
        extend(start, to);
    }

    private void extend(long from, long to) {
        Map.Entry<Long, Long> nearest = ranges.floorEntry(to);
        if (nearest != null && nearest.getValue() >= from) {
            add(from, to);
        }
    }

    String metadata() {
        StringJoiner lengths = new StringJoiner(",", PREFIX, "").setEmptyValue("");
        long end = nextPending(0);
        for (Map.Entry<Long, Long> range : ranges.tailMap(0L, false).entrySet()) {
            lengths.add((range.getKey() - end) + "," + (range.getValue() - range.getKey()));
            end = range.getValue();
        }
        return lengths.toString();
    }
}
