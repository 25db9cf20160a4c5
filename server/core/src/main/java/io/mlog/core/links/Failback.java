package io.mlog.core.links;

import io.mlog.core.metadata.image.LinkedTopic.Truncation;
import io.mlog.core.producer.ProducerStates;
import java.util.Optional;
import java.util.function.LongPredicate;

/**
 * Decides what a partition of the old source must remove before it can follow the promoted topic.
 *
 * @param sourceStart the old source's log start offset
 * @param sourceEnd its log end offset, which a fence has made final
 * @param localStart the log start offset of the promoted partition
 * @param cutoverOffset the first offset that clients could write to the promoted partition
 */
public record Failback(
        long sourceStart, long sourceEnd, long localStart, long cutoverOffset, boolean failedOver) {

    /** No later offset was copied. The abort markers of a failover lie just below this offset. */
    public static long copiedAtMost(long cutoverOffset, boolean failedOver) {
        return Math.max(0, cutoverOffset - (failedOver ? ProducerStates.DISTANT_OFFSETS : 0));
    }

    /**
     * The first offset of the old source that may be missing in the promoted partition. Compaction
     * and retention can make the result too low, which only saves more records.
     *
     * <p>The search reads batches, because a tiered log forgets the ends of its old leader epochs.
     *
     * @param sameEpoch whether the first batches at or after an offset have the same leader epoch
     *     of the source in both logs. One leader wrote both, so the logs agree up to that offset.
     */
    public long divergence(LongPredicate sameEpoch) {
        long high = Math.min(sourceEnd, copiedAtMost(cutoverOffset, failedOver));
        long first = Math.max(sourceStart, localStart);
        if (!failedOver && sourceEnd == cutoverOffset) {
            return sourceEnd;
        }
        long low = first;
        // The divergence is nearly always at the end, so the steps begin small.
        for (long step = 1; low < high; step = Math.min(2 * step, high - low)) {
            long offset = Math.max(high - step, low + (high - low) / 2);
            if (sameEpoch.test(offset)) {
                low = offset + 1;
            } else {
                high = offset;
            }
        }
        return low > first ? low : sourceStart;
    }

    /**
     * The truncation of the old source; empty if it can continue at its end.
     *
     * @param mayLackMarkers whether compaction may have removed transaction markers since the
     *     promotion
     */
    public Optional<Truncation> truncation(long divergence, boolean mayLackMarkers) {
        if (sourceEnd > 0
                && (mayLackMarkers || divergence < localStart || divergence == sourceStart)) {
            return Optional.of(new Truncation(0, divergence));
        }
        return divergence < sourceEnd
                ? Optional.of(new Truncation(divergence, divergence))
                : Optional.empty();
    }
}
