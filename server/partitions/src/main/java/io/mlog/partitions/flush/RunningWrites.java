package io.mlog.partitions.flush;

import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The unfinished writes to the disk, by rising numbers: a caller that finds the same oldest number
 * again knows that this write is still running. Any thread; does not block.
 */
public final class RunningWrites {
    /** In place of a number: no write is running. */
    public static final long NONE = 0;

    private final AtomicLong last = new AtomicLong(NONE);
    private final NavigableSet<Long> running = new ConcurrentSkipListSet<>();

    /** None yet. */
    public RunningWrites() {}

    /** A write begins; returns its number. */
    public long begins() {
        long number = last.incrementAndGet();
        running.add(number);
        return number;
    }

    /** The write has ended, successfully or not. */
    public void ends(long number) {
        running.remove(number);
    }

    /** Number of the last write that has begun. */
    public long newest() {
        return last.get();
    }

    /** Number of the write that has been running longest, {@value #NONE} when none is. */
    public long oldest() {
        Long oldest = running.ceiling(NONE);
        return oldest == null ? NONE : oldest;
    }
}
