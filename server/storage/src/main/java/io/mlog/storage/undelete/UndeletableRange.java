package io.mlog.storage.undelete;

import java.util.ArrayList;
import java.util.List;

/**
 * Consecutive offsets that can come back.
 *
 * @param lastEpoch not below the leader epoch of any of their batches
 */
public record UndeletableRange(long startOffset, long endOffset, int lastEpoch, long bytes) {
    /** Files of this size, of which no offset is known. */
    public static UndeletableRange unknown(long bytes) {
        return new UndeletableRange(0, 0, -1, bytes);
    }

    /** Joins those of the ranges, which are in offset order, that touch or overlap. */
    static List<UndeletableRange> joined(List<UndeletableRange> ranges) {
        List<UndeletableRange> joined = new ArrayList<>();
        for (UndeletableRange next : ranges) {
            if (joined.isEmpty() || joined.getLast().endOffset < next.startOffset) {
                joined.add(next);
            } else {
                UndeletableRange last = joined.remove(joined.size() - 1);
                joined.add(
                        new UndeletableRange(
                                last.startOffset,
                                Math.max(last.endOffset, next.endOffset),
                                Math.max(last.lastEpoch, next.lastEpoch),
                                last.bytes + next.bytes));
            }
        }
        return joined;
    }
}
