package io.mlog.partitions;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Listeners that receive every high watermark of one leadership, in order, until it ends. They are
 * called after the partition's lock is released. Guarded by that lock.
 */
final class HighWatermarkListeners {
    private final List<Registration> registered = new ArrayList<>();
    private final DeferredActions actions;

    /** A call that is still queued when the registration ends is dropped. */
    private static final class Registration {
        private final LongConsumer listener;
        private volatile boolean ended;

        Registration(LongConsumer listener) {
            this.listener = listener;
        }

        void tell(long highWatermark) {
            if (!ended) {
                listener.accept(highWatermark);
            }
        }
    }

    HighWatermarkListeners(DeferredActions actions) {
        this.actions = actions;
    }

    /**
     * Calls {@code listener} with the present high watermark, and whenever it moves.
     *
     * @return ends the registration; run it with the lock held
     */
    Runnable add(LongConsumer listener, long highWatermark) {
        Registration added = new Registration(listener);
        registered.add(added);
        actions.add(() -> added.tell(highWatermark));
        return () -> {
            added.ended = true;
            registered.remove(added);
        };
    }

    /** The high watermark has moved. */
    void moved(long highWatermark) {
        for (Registration each : registered) {
            actions.add(() -> each.tell(highWatermark));
        }
    }

    /** The leadership has ended: no listener is called any more. */
    void end() {
        registered.forEach(each -> each.ended = true);
        registered.clear();
    }
}
