package io.mlog.partitions.flush;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The targets that wait for the journal's thread, each at most once. Any thread adds. The journal's
 * thread takes over all added targets in one step, so the lock is not needed for each of them.
 */
final class FlushQueue {
    private List<FlushTarget> added = new ArrayList<>(); // guarded by this

    /** Those from index {@link #next} on still wait. Owned by the journal's thread. */
    private List<FlushTarget> taken = new ArrayList<>();

    private int next;

    private boolean waiting; // guarded by this

    synchronized void add(FlushTarget target) {
        added.add(target);
        notifyAll();
    }

    /** Adds the targets whose tickets request it. No round can begin with only some of them. */
    synchronized void addWanted(List<FlushTarget> targets) {
        for (FlushTarget target : targets) {
            if (target.ticket().want()) {
                added.add(target);
            }
        }
        notifyAll();
    }

    /** Whether the journal's thread sleeps, and nothing has woken it. */
    synchronized boolean isIdle() {
        return waiting && added.isEmpty();
    }

    synchronized int size() {
        return taken.size() - next + added.size();
    }

    /** Removes the next target, and waits for one if necessary. */
    FlushTarget take() throws InterruptedException {
        if (next == taken.size()) {
            synchronized (this) {
                taken.clear(); // An idle thread must not keep deleted partitions.
                next = 0;
                waiting = true;
                while (added.isEmpty()) {
                    wait();
                }
                waiting = false;
                takeOver();
            }
        }
        return remove();
    }

    /** Removes the next target; null if there is none before a {@link Stop}. */
    @Nullable FlushTarget poll() {
        if (next == taken.size()) {
            takeOver();
        }
        return next == taken.size() || taken.get(next) instanceof Stop ? null : remove();
    }

    private FlushTarget remove() {
        Prefetchable.ahead(taken, next);
        return taken.get(next++);
    }

    private synchronized void takeOver() {
        List<FlushTarget> used = taken;
        taken = added;
        next = 0;
        added = used;
        added.clear();
    }
}
