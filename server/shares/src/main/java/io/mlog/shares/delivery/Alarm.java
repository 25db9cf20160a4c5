package io.mlog.shares.delivery;

import io.mlog.services.runtime.Timer;
import org.jspecify.annotations.Nullable;

/** Runs an action on the owner at a time that can be changed. Used by the owner thread. */
final class Alarm {
    private final DeliveryContext context;
    private final Runnable action;
    private Timer.@Nullable Cancellable pending;
    private long atMs;

    /** Identifies the pending task, because a cancelled task may already be queued. */
    private long generation;

    Alarm(DeliveryContext context, Runnable action) {
        this.context = context;
        this.action = action;
    }

    /** Replaces the previous time. The clock is the monotonic one. */
    void set(long newAtMs) {
        if (pending != null && atMs == newAtMs) {
            return;
        }
        cancel();
        atMs = newAtMs;
        long scheduled = generation;
        pending =
                context.after(
                        Math.max(0, atMs - context.nowMs()),
                        () -> {
                            if (generation == scheduled) {
                                pending = null;
                                action.run();
                            }
                        });
    }

    void cancel() {
        generation++;
        if (pending != null) {
            pending.cancel();
            pending = null;
        }
    }
}
