package io.mlog.partitions.flush;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A partition whose objects can be loaded into the CPU's cache before they are needed.
 *
 * <p>With thousands of partitions, most of the time for a batch is spent on cache misses. The work
 * itself takes locks, so it waits for one miss after another. A loop that only reads lets the CPU
 * wait for those of several partitions at once.
 */
public interface Prefetchable {
    /** Few enough partitions to stay in the cache until their turn. */
    int GROUP = 32;

    /**
     * Reads a field of each object that a batch needs. Any thread; takes no lock and changes
     * nothing.
     *
     * @return a meaningless value that depends on the fields, so that the compiler keeps the reads
     */
    default long prefetch() {
        return 0;
    }

    /** Call it before the work on each element. It prefetches when a group begins there. */
    static void ahead(List<? extends @Nullable Prefetchable> all, int index) {
        if (index % GROUP != 0 || all.size() < GROUP) {
            return;
        }
        long sum = 0;
        for (int i = index; i < Math.min(index + GROUP, all.size()); i++) {
            Prefetchable each = all.get(i);
            sum += each == null ? 0 : each.prefetch();
        }
        if (sum == Long.MIN_VALUE) {
            Thread.onSpinWait(); // Uses the sum without a shared write.
        }
    }
}
