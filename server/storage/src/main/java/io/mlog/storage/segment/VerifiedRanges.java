package io.mlog.storage.segment;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The bytes of a segment that need no check, because this process has written or checked them less
 * than {@value #TRUST_MS} ms ago. Any thread; changes hold the monitor.
 *
 * <p>Time is divided into periods of half that length, and a range is valid in its own period and
 * the next. An append therefore changes this object only once in a period.
 */
final class VerifiedRanges {
    static final long TRUST_MS = 10_000;

    /** Beyond this number, a range is dropped and may be checked again. */
    private static final int MAX_RANGES = 64;

    private static final long NO_PERIOD = Long.MIN_VALUE;

    private record Range(int from, int to, long period) {
        boolean isValidIn(long now) {
            return period == now || period == now - 1;
        }

        boolean touches(Range other) {
            return period == other.period && from <= other.to && other.from <= to;
        }

        Range joined(Range other) {
            return new Range(Math.min(from, other.from), Math.max(to, other.to), period);
        }
    }

    /** Ordered by their start. */
    private volatile List<Range> ranges = List.of();

    private volatile long writePeriod = NO_PERIOD;

    boolean covers(int from, int to, long uptimeMs) {
        long now = period(uptimeMs);
        List<Range> all = ranges;
        int covered = from;
        for (int i = 0; i < all.size() && covered < to; i++) {
            Range range = all.get(i);
            if (range.from <= covered && range.isValidIn(now)) {
                covered = Math.max(covered, range.to);
            }
        }
        return covered >= to;
    }

    /** The bytes from this position on are written now or later. */
    void writing(int position, long uptimeMs) {
        if (writePeriod != period(uptimeMs)) {
            synchronized (this) {
                add(position, Integer.MAX_VALUE, uptimeMs);
                writePeriod = period(uptimeMs);
            }
        }
    }

    synchronized void add(int from, int to, long uptimeMs) {
        Range merged = new Range(from, to, period(uptimeMs));
        List<Range> next = new ArrayList<>(ranges.size() + 1);
        for (Range range : ranges) {
            if (range.touches(merged)) {
                merged = range.joined(merged);
            } else if (range.period >= merged.period - 1) {
                next.add(range);
            }
        }
        if (next.size() >= MAX_RANGES) {
            next.remove(0);
        }
        next.add(merged);
        next.sort(Comparator.comparingInt(Range::from));
        ranges = List.copyOf(next);
    }

    /** Every byte that the segment has now must be checked again. */
    synchronized void forget() {
        writePeriod = NO_PERIOD;
        ranges = List.of();
    }

    private static long period(long uptimeMs) {
        return Math.floorDiv(uptimeMs, TRUST_MS / 2);
    }
}
