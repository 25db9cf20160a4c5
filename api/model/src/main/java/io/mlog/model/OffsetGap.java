package io.mlog.model;

import java.util.List;

/**
 * Offsets of a partition that a restore has skipped, so that they have no records. The methods take
 * a partition's gaps in ascending order, with at least one offset between two gaps.
 *
 * @param from the first skipped offset
 * @param to the offset after the last skipped one
 */
public record OffsetGap(long from, long to) {
    /** The number of offsets from {@code from} up to {@code to} that are in no gap; at least 0. */
    public static long records(List<OffsetGap> gaps, long from, long to) {
        return Math.max(0, to - from) - skipped(gaps, from, to);
    }

    /** The number of offsets from {@code from} up to {@code to} that are in a gap. */
    public static long skipped(List<OffsetGap> gaps, long from, long to) {
        long skipped = 0;
        for (OffsetGap gap : gaps) {
            skipped += Math.max(0, Math.min(to, gap.to) - Math.max(from, gap.from));
        }
        return skipped;
    }

    /** The first offset at or after {@code offset} that is in no gap. */
    public static long next(List<OffsetGap> gaps, long offset) {
        for (OffsetGap gap : gaps) {
            if (gap.from <= offset && offset < gap.to) {
                return gap.to;
            }
        }
        return offset;
    }

    /** The highest offset from which there are that many {@link #records} up to {@code end}. */
    public static long before(List<OffsetGap> gaps, long end, long records) {
        long offset = end - records;
        for (int i = gaps.size() - 1; i >= 0; i--) {
            OffsetGap gap = gaps.get(i);
            long gapEnd = Math.min(end, gap.to);
            if (gap.from < end && offset < gapEnd) {
                offset -= gapEnd - gap.from;
            }
        }
        return offset;
    }
}
