package io.mlog.partitions.compaction;

import io.mlog.storage.compaction.CompactionPace;

/**
 * Limits the bytes per second of a compaction, and stops it when the broker stops. Unused bytes are
 * not saved for the next compaction. The compacting thread calls {@link #passed}; any thread
 * closes.
 */
final class CompactionThrottle implements CompactionPace {
    private static final long NANOS = 1_000_000_000L;

    /** Number of bytes between two checks of the clock. */
    private static final long SLICE_BYTES = 64 << 10;

    private volatile long bytesPerSecond;
    private long sinceSlept;
    private long dueNanos;
    private boolean closed; // guarded by this

    /**
     * @param bytesPerSecond 0: as fast as it can
     */
    CompactionThrottle(long bytesPerSecond) {
        this.bytesPerSecond = bytesPerSecond;
    }

    /** Takes another rate, from the next slice on. */
    void limit(long rate) {
        bytesPerSecond = rate;
    }

    @Override
    public boolean passed(long bytes) {
        long rate = bytesPerSecond;
        if (rate == 0) {
            return !isClosed();
        }
        sinceSlept += bytes;
        if (sinceSlept < Math.min(SLICE_BYTES, rate)) {
            return !isClosed();
        }
        long now = System.nanoTime();
        long from = dueNanos == 0 || now - dueNanos > NANOS ? now : dueNanos;
        dueNanos = from + (long) ((double) sinceSlept * NANOS / rate);
        sinceSlept = 0;
        return waitUntil(dueNanos);
    }

    private synchronized boolean waitUntil(long end) {
        try {
            for (long left = end - System.nanoTime();
                    !closed && left > 0;
                    left = end - System.nanoTime()) {
                wait(left / 1_000_000, (int) (left % 1_000_000));
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return false;
        }
        return !closed;
    }

    synchronized boolean isClosed() {
        return closed;
    }

    /** Stops the present and all later compactions. */
    synchronized void close() {
        closed = true;
        notifyAll();
    }
}
