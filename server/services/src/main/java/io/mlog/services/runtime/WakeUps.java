package io.mlog.services.runtime;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Postpones the wake-ups that a thread causes until it has handled all the work that is ready: the
 * partitions of a request, the requests of an event loop, or the acknowledgements of a journal
 * round. One wake-up of each other thread then serves all of that work.
 *
 * <p>When the work ends, the thread runs its short {@link SerialTasks}, then the hand-offs, and
 * then the waiting fetches. The disk therefore works, and producers get their responses, while the
 * fetch responses are built.
 *
 * <p>Each thread has its own instance. The limits of the connections bound the queues.
 */
public final class WakeUps {
    private static final ThreadLocal<WakeUps> OF_THREAD = ThreadLocal.withInitial(WakeUps::new);

    /** The event loops send the responses to so many fetches while the next ones are built. */
    private static final int FETCHES_PER_HAND_OFF = 32;

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final ArrayDeque<HandOff<?>> handOffs = new ArrayDeque<>();
    private final Queue<Runnable> fetches = new ArrayDeque<>();
    private final Runnable end = this::end;

    private boolean postponing;

    /** Another thread that takes work. Equal receivers stand for the same thread. */
    public interface Receiver<T> {
        /** Passes on one item, and wakes the thread. Does not wait. */
        void schedule(T item);

        /** The same for several items. The receiver may keep the list. */
        default void scheduleAll(List<T> items) {
            items.forEach(this::schedule);
        }
    }

    private record HandOff<T>(Receiver<T> receiver, List<T> items) {
        void run() {
            receiver.scheduleAll(items);
        }
    }

    private WakeUps() {}

    /**
     * Runs {@code work} and then its wake-ups, also if it fails. The work must not wait for
     * anything that it hands off. No partition's lock may be held.
     */
    public static void after(Runnable work) {
        WakeUps own = OF_THREAD.get();
        if (own.postponing) {
            work.run();
            return;
        }
        own.postponing = true;
        try {
            work.run();
        } finally {
            own.end();
        }
    }

    /**
     * Postpones this thread's wake-ups until its event loop has read all ready connections and run
     * the tasks that are queued now.
     *
     * @param eventLoop the calling thread, which must never wait for anything that it hands off
     */
    public static void afterReadyWork(Executor eventLoop) {
        WakeUps own = OF_THREAD.get();
        if (!own.postponing) {
            own.postponing = true;
            try {
                eventLoop.execute(own.end);
            } catch (RejectedExecutionException stopped) {
                own.postponing = false;
            }
        }
    }

    /** Whether this thread postpones its wake-ups, so that others wait for it to finish. */
    public static boolean arePostponed() {
        return OF_THREAD.get().postponing;
    }

    /** Passes the item to the receiver, at once unless this thread postpones its wake-ups. */
    public static <T> void handOff(Receiver<T> receiver, T item) {
        WakeUps own = OF_THREAD.get();
        if (own.postponing) {
            own.itemsFor(receiver).add(item);
        } else {
            receiver.schedule(item);
        }
    }

    /** Continues a waiting fetch, at once unless this thread postpones its wake-ups. */
    public static void fetch(Runnable attempt) {
        WakeUps own = OF_THREAD.get();
        if (own.postponing) {
            own.fetches.add(attempt);
        } else {
            attempt.run();
        }
    }

    /** Runs the task on this thread before its wake-ups, which it must be postponing. */
    static void runFirst(Runnable task) {
        OF_THREAD.get().tasks.add(task);
    }

    @SuppressWarnings("unchecked") // Equal receivers take the same type.
    private <T> List<T> itemsFor(Receiver<T> receiver) {
        for (HandOff<?> each : handOffs) {
            if (each.receiver.equals(receiver)) {
                return (List<T>) each.items;
            }
        }
        List<T> items = new ArrayList<>();
        handOffs.add(new HandOff<>(receiver, items));
        return items;
    }

    /** A step that fails does not stop the others. The first failure is thrown at the end. */
    private void end() {
        try {
            while (step()) {
                // Each step can add further ones.
            }
        } catch (RuntimeException | Error first) {
            while (stepAfter(first)) {
                // Otherwise the requests of other clients would wait forever.
            }
            throw first;
        } finally {
            postponing = false;
        }
    }

    private boolean stepAfter(Throwable first) {
        try {
            return step();
        } catch (RuntimeException | Error later) {
            if (!later.equals(first)) {
                first.addSuppressed(later);
            }
            return true;
        }
    }

    /** Returns false if nothing was left. */
    private boolean step() {
        if (!tasks.isEmpty()) {
            tasks.remove().run();
        } else if (!handOffs.isEmpty()) {
            handOffs.remove().run();
        } else if (!fetches.isEmpty()) {
            for (int i = 0; i < FETCHES_PER_HAND_OFF && !fetches.isEmpty(); i++) {
                fetches.remove().run();
            }
        } else {
            return false;
        }
        return true;
    }
}
