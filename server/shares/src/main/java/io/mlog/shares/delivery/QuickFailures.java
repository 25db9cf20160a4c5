package io.mlog.shares.delivery;

import io.mlog.services.memory.MemoryKind;
import org.apache.kafka.server.share.persister.PersisterStateBatch;

/**
 * Estimates how many records have reached the delivery limit within seconds of their first failure,
 * without a wait. It keeps only the span of offsets that first failed in the current period. Owned
 * by the thread of the deliveries.
 */
final class QuickFailures {
    private static final long PERIOD_MS = 10_000;
    private static final long KEEP_MS = 86_400_000;
    private static final double MAX_MEMORY_USE = 0.5;

    private final DeliveryContext context;
    private long periodEndMs = Long.MIN_VALUE;
    private long firstOffset;
    private long lastOffset;
    private long total;

    QuickFailures(DeliveryContext context) {
        this.context = context;
    }

    void failedFirst(PersisterStateBatch range) {
        long now = context.nowMs();
        if (now >= periodEndMs) {
            periodEndMs = now + PERIOD_MS;
            firstOffset = range.firstOffset();
            lastOffset = range.lastOffset();
        } else {
            firstOffset = Math.min(firstOffset, range.firstOffset());
            lastOffset = Math.max(lastOffset, range.lastOffset());
        }
    }

    void failedLast(PersisterStateBatch range) {
        if (context.nowMs() < periodEndMs) {
            long first = Math.max(firstOffset, range.firstOffset());
            total += Math.max(0, Math.min(lastOffset, range.lastOffset()) - first + 1);
        }
    }

    /** An operator may run {@code mlog why} hours after the workers have stopped. */
    boolean isWorthKeeping() {
        return total > 0
                && context.nowMs() < periodEndMs + KEEP_MS
                && !context.broker().memory().isAbove(MemoryKind.SHARE_GROUPS, MAX_MEMORY_USE);
    }

    long total() {
        return total;
    }
}
