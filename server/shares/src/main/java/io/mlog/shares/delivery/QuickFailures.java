package io.mlog.shares.delivery;

import java.util.function.LongSupplier;
import org.apache.kafka.server.share.persister.PersisterStateBatch;

/**
 * Estimates how many records have reached the delivery limit within seconds of their first failure,
 * without a wait. It keeps only the span of offsets that first failed in the current period. Owned
 * by the thread of the deliveries.
 */
final class QuickFailures {
    private static final long PERIOD_MS = 10_000;

    private final LongSupplier nowMs;
    private long periodEndMs = Long.MIN_VALUE;
    private long firstOffset;
    private long lastOffset;
    private long total;

    QuickFailures(LongSupplier nowMs) {
        this.nowMs = nowMs;
    }

    void failedFirst(PersisterStateBatch range) {
        long now = nowMs.getAsLong();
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
        if (nowMs.getAsLong() < periodEndMs) {
            long first = Math.max(firstOffset, range.firstOffset());
            total += Math.max(0, Math.min(lastOffset, range.lastOffset()) - first + 1);
        }
    }

    long total() {
        return total;
    }
}
