package io.mlog.simulation;

import io.mlog.services.runtime.Timer;
import java.util.ArrayDeque;
import java.util.Optional;

/**
 * The timer of one thread in a process: tasks without a delay run in the order in which they came.
 */
final class OrderedTimer implements Timer {
    private final Lifetime lifetime;
    private final ArrayDeque<Runnable> due = new ArrayDeque<>();

    OrderedTimer(Lifetime lifetime) {
        this.lifetime = lifetime;
    }

    @Override
    public Cancellable after(long delayMs, Runnable task) {
        if (delayMs > 0) {
            return lifetime.after(delayMs, task);
        }
        due.add(task);
        lifetime.execute(() -> Optional.ofNullable(due.poll()).ifPresent(Runnable::run));
        return () -> due.remove(task);
    }

    @Override
    public long nowMs() {
        return lifetime.nowMs();
    }
}
