package io.mlog.services.records;

import org.jspecify.annotations.Nullable;

/**
 * One partition of one consumer: the link between the partition's {@link PartitionWatchers} and the
 * consumer's {@link FetchMarks}. Any thread. The monitors are taken in this order: the link, the
 * watchers, the marks.
 */
public abstract class WatchedPartition {
    final FetchMarks marks;

    // Guarded by the monitor of the marks.
    boolean marked;
    int index;

    // Guarded by the monitor of the watchers.
    @Nullable WatchedPartition previous;
    @Nullable WatchedPartition next;

    private @Nullable PartitionWatchers watchers;
    private volatile boolean removed;

    protected WatchedPartition(FetchMarks marks) {
        this.marks = marks;
    }

    /** What to read after a change; null if the consumer may not read the partition. */
    protected abstract @Nullable PartitionFetch wanted();

    /** Has the consumer's next fetch visit this partition. Does not wake a waiting fetch. */
    public final void mark() {
        marks.add(this);
    }

    /**
     * Has every later change of the partition mark it.
     *
     * @param seen the value of {@link PartitionWatchers#changes} before the last read
     */
    public final synchronized void watch(PartitionWatchers of, long seen) {
        if (of != watchers && !removed && !marks.isClosed()) {
            unwatch();
            watchers = of;
            of.add(this, seen);
        }
    }

    public final synchronized void unwatch() {
        if (watchers != null) {
            watchers.remove(this);
            watchers = null;
        }
    }

    /** The consumer no longer wants the partition. */
    public final void remove() {
        removed = true;
        unwatch();
        mark(); // The next visit then drops it from the downloads.
    }

    final boolean isRemoved() {
        return removed;
    }
}
