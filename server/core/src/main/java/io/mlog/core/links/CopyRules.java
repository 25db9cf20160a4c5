package io.mlog.core.links;

import io.mlog.model.OffsetAndEpoch;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.IntFunction;

/**
 * Decides how the records of a source continue a linked log. The parameter {@code local} is that
 * log's end offset with the epoch of its last batch, which is -1 in an empty log.
 */
public final class CopyRules {
    /** The result of comparing the local log with the source's. */
    public enum Comparison {
        /** The source still has the end of the local log, or has deleted all of that log. */
        AGREES,
        /** The source keeps no epochs, as with message formats v0 and v1, and is not shorter. */
        WITHOUT_EPOCHS,
        /** The source has lost records that were copied. */
        DIVERGED
    }

    /** The place of a fetched batch relative to the local log end. */
    public enum Placement {
        ALREADY_COPIED,
        NEXT,
        AFTER_HOLE,
        /** The log ends inside the batch, so the source has other batches than were copied. */
        OVERLAPS
    }

    /** The offsets from the previous gap, or from the log end, up to {@code endOffset}. */
    public record Gap(long endOffset, int leaderEpoch) {}

    private CopyRules() {}

    /** Whether the source still knows the epoch of the last local batch, and can compare it. */
    public static boolean isComparable(OffsetAndEpoch local, long sourceStart) {
        return local.leaderEpoch() >= 0 && local.offset() > sourceStart;
    }

    /**
     * Compares the logs before the first fetch from a source leader.
     *
     * @param source the source's high watermark and current leader epoch
     * @param epochEnd the source's response to OffsetForLeaderEpoch for the last local epoch
     */
    public static Comparison compare(
            OffsetAndEpoch local,
            long sourceStart,
            OffsetAndEpoch source,
            OffsetAndEpoch epochEnd) {
        if (local.leaderEpoch() > source.leaderEpoch()) {
            return Comparison.DIVERGED;
        }
        if (!isComparable(local, sourceStart)) {
            return Comparison.AGREES;
        }
        if (epochEnd.leaderEpoch() < 0) {
            return source.offset() < local.offset()
                    ? Comparison.DIVERGED
                    : Comparison.WITHOUT_EPOCHS;
        }
        return epochEnd.leaderEpoch() == local.leaderEpoch() && epochEnd.offset() >= local.offset()
                ? Comparison.AGREES
                : Comparison.DIVERGED;
    }

    /**
     * Whether the source has deleted records that the copy needs. A new copy begins at any offset,
     * and the source returns a whole batch even if its log starts inside that batch.
     *
     * @param firstOffset the base offset of the first fetched batch, or the end of an empty source
     */
    public static boolean isOvertaken(long logEnd, long sourceStart, long firstOffset) {
        return logEnd > 0 && logEnd < Math.min(sourceStart, firstOffset);
    }

    /**
     * A gap batch may overlap the log, because compaction on an mlog source merges such batches.
     */
    public static Placement place(long logEnd, long baseOffset, long lastOffset, boolean gapBatch) {
        if (lastOffset < logEnd) {
            return Placement.ALREADY_COPIED;
        }
        if (baseOffset > logEnd) {
            return Placement.AFTER_HOLE;
        }
        return baseOffset == logEnd || gapBatch ? Placement.NEXT : Placement.OVERLAPS;
    }

    /**
     * The epoch with which a batch is stored. A batch without one gets the preceding epoch, or 0.
     */
    public static int epochOf(int batchEpoch, int precedingEpoch) {
        return batchEpoch >= 0 ? batchEpoch : Math.max(0, precedingEpoch);
    }

    /**
     * The gaps that fill a hole, one for each of the source's epochs. Every local leader must give
     * an offset the same epoch, whether it copies the record or the hole that compaction has left
     * (R10). Offsets whose epoch the source has forgotten get the preceding epoch.
     *
     * @param next the end of the hole, with the epoch of the batch there or any later epoch
     * @param epochEnds the source's response to OffsetForLeaderEpoch; not called within one epoch
     */
    public static List<Gap> gaps(
            OffsetAndEpoch local,
            long sourceStart,
            OffsetAndEpoch next,
            IntFunction<OffsetAndEpoch> epochEnds) {
        int preceding = Math.max(0, local.leaderEpoch());
        long knownFrom = Math.max(local.offset(), sourceStart);
        Deque<Gap> gaps = new ArrayDeque<>();
        long end = next.offset();
        long laterStart = Long.MAX_VALUE;
        int epoch = next.leaderEpoch();
        while (epoch > preceding && end > knownFrom) {
            OffsetAndEpoch before = epochEnds.apply(epoch - 1);
            // For every epoch before its oldest one, a source returns the same offset.
            if (before.leaderEpoch() < 0
                    || before.leaderEpoch() >= epoch
                    || before.offset() >= laterStart) {
                break;
            }
            if (before.offset() < end) {
                gaps.addFirst(new Gap(end, epoch));
                end = Math.max(before.offset(), knownFrom);
            }
            laterStart = before.offset();
            epoch = before.leaderEpoch();
        }
        if (end > local.offset()) {
            gaps.addFirst(new Gap(end, preceding));
        }
        return List.copyOf(gaps);
    }

    /**
     * Whether records that compaction has removed from the source may include a tombstone or a
     * transaction marker that applies to a copied record.
     *
     * @param lagMs see {@link LagClock}
     */
    public static boolean mayMissTombstones(
            long logEnd, long sourceStart, long lagMs, long deleteRetentionMs) {
        return logEnd > sourceStart && lagMs > deleteRetentionMs;
    }
}
