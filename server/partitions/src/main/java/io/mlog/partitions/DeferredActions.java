package io.mlog.partitions;

import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Replies and wake-ups that result from a change under a partition's lock but must not run under
 * it. They are queued while the lock is held and run after its release, in order, by one thread at
 * a time.
 *
 * <p>The number of requests waiting in the partition bounds the queue.
 */
final class DeferredActions {
    private final ConcurrentLinkedQueue<Runnable> queue = new ConcurrentLinkedQueue<>();
    private final AtomicInteger pending = new AtomicInteger();

    /** Queues an action; the partition's lock is held. */
    void add(Runnable action) {
        queue.add(action);
    }

    /**
     * Runs the queued actions, unless another thread already does; the partition's lock must not be
     * held.
     */
    void drain() {
        if (queue.isEmpty() || pending.getAndIncrement() != 0) {
            return; // the thread that drains sees our increment and continues
        }
        int seen = 1;
        do {
            for (Runnable action = queue.poll(); action != null; action = queue.poll()) {
                action.run();
            }
            seen = pending.addAndGet(-seen);
        } while (seen != 0);
    }
}
