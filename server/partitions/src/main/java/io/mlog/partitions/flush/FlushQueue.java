package io.mlog.partitions.flush;

import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The targets that wait for the journal's thread, each at most once. Any thread adds. The journal's
 * thread takes over all added targets in one step, so the lock is not needed for each of them.
 */
final class FlushQueue {
    private ArrayDeque<FlushTarget> added = new ArrayDeque<>(); // guarded by this
    private ArrayDeque<FlushTarget> taken = new ArrayDeque<>(); // the journal's thread

    synchronized void add(FlushTarget target) {
        added.add(target);
        notifyAll();
    }

    /** Adds the targets whose tickets ask for it. No round can begin with only some of them. */
    synchronized void addWanted(List<FlushTarget> targets) {
        for (FlushTarget target : targets) {
            if (target.ticket().want()) {
                added.add(target);
            }
        }
        notifyAll();
    }

    synchronized int size() {
        return taken.size() + added.size();
    }

    /** Removes the next target, and waits for one if necessary. */
    FlushTarget take() throws InterruptedException {
        if (taken.isEmpty()) {
            synchronized (this) {
                while (added.isEmpty()) {
                    wait();
                }
                takeOver();
            }
        }
        return taken.remove();
    }

    /** Removes the next target; null if there is none before a {@link Stop}. */
    @Nullable FlushTarget poll() {
        if (taken.isEmpty()) {
            takeOver();
        }
        return taken.peek() instanceof Stop ? null : taken.poll();
    }

    private synchronized void takeOver() {
        ArrayDeque<FlushTarget> empty = taken;
        taken = added;
        added = empty;
    }
}
