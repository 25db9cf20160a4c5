package io.mlog.services.records;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The consumers that watch one partition, in the order in which they began. Guarded by its own
 * monitor, so that a fetch never waits for the partition's lock. The list is linked through its
 * elements: a fetch without a session joins and leaves thousands of such lists.
 */
public final class PartitionWatchers {
    private @Nullable List<Runnable> woken;
    private @Nullable WatchedPartition first;
    private @Nullable WatchedPartition last;
    private volatile long changes;

    /** Rises with every {@link #mark}. */
    public long changes() {
        return changes;
    }

    /** Marks the partition for every consumer. Call {@link #takeWakeUps} afterwards. */
    public synchronized void mark() {
        changes++;
        for (WatchedPartition each = first; each != null; each = each.next) {
            Runnable wake = each.marks.changed(each);
            if (wake != null) {
                if (woken == null) {
                    woken = new ArrayList<>(1);
                }
                woken.add(wake);
            }
        }
    }

    /** The wake-ups of the marked fetches, which must run when no lock is held. */
    public synchronized List<Runnable> takeWakeUps() {
        List<Runnable> taken = woken;
        if (taken == null) {
            return List.of();
        }
        woken = null;
        return taken;
    }

    synchronized void add(WatchedPartition watcher, long seen) {
        watcher.previous = last;
        if (last == null) {
            first = watcher;
        } else {
            last.next = watcher;
        }
        last = watcher;
        if (changes != seen) {
            watcher.mark();
        }
    }

    synchronized void remove(WatchedPartition watcher) {
        if (watcher.previous == null) {
            first = watcher.next;
        } else {
            watcher.previous.next = watcher.next;
        }
        if (watcher.next == null) {
            last = watcher.previous;
        } else {
            watcher.next.previous = watcher.previous;
        }
        watcher.previous = null;
        watcher.next = null;
    }
}
