package io.mlog.partitions;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Replies and wake-ups that result from a change under a partition's lock but must not run under
 * it. They are queued while the lock is held and run after its release, in order, by one thread at
 * a time.
 *
 * <p>The number of requests waiting in the partition bounds the queue. Guarded by its own monitor,
 * which is not held while an action runs.
 */
final class DeferredActions {
    /** Null while empty, so that the usual check reads no other object. */
    private volatile @Nullable List<Runnable> queued;

    private boolean draining;

    /** Queues an action; the partition's lock is held. */
    synchronized void add(Runnable action) {
        List<Runnable> actions = queued;
        if (actions == null) {
            actions = new ArrayList<>(2);
            queued = actions;
        }
        actions.add(action);
    }

    /**
     * Runs the queued actions, unless another thread already does; the partition's lock must not be
     * held.
     */
    void drain() {
        if (queued == null) {
            return;
        }
        for (List<Runnable> next = takeUnlessDraining(); next != null; next = take()) {
            next.forEach(Runnable::run);
        }
    }

    private synchronized @Nullable List<Runnable> takeUnlessDraining() {
        return draining ? null : take();
    }

    /** The calling thread drains until this returns null. */
    private synchronized @Nullable List<Runnable> take() {
        List<Runnable> taken = queued;
        draining = taken != null;
        if (draining) {
            queued = null;
        }
        return taken;
    }
}
