package io.mlog.partitions.flush;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Postpones the wake-ups that one request causes until all of its partitions are handled. Otherwise
 * the first partition would get a journal round and a fetch response of its own, and the others a
 * second one.
 *
 * <p>Each thread has its own instance. The number of partitions in a request bounds the queues.
 */
public final class WakeUps {
    private static final ThreadLocal<WakeUps> OF_THREAD = ThreadLocal.withInitial(WakeUps::new);

    private final Queue<Runnable> flushes = new ArrayDeque<>();
    private final Queue<Runnable> fetches = new ArrayDeque<>();
    private boolean postponing;

    private WakeUps() {}

    /**
     * Runs {@code work} and then its wake-ups, also if it fails. The work must not wait for a flush
     * that it requests. No partition's lock may be held.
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
            own.postponing = false;
            // Flushes come first, so that the disk works while the responses are built.
            runAll(own.flushes);
            runAll(own.fetches);
        }
    }

    /** Requests a flush, at once unless this thread is inside {@link #after}. */
    public static void flush(Runnable request) {
        WakeUps own = OF_THREAD.get();
        own.runOrPostpone(request, own.flushes);
    }

    /** Continues a waiting fetch, at once unless this thread is inside {@link #after}. */
    public static void fetch(Runnable attempt) {
        WakeUps own = OF_THREAD.get();
        own.runOrPostpone(attempt, own.fetches);
    }

    private void runOrPostpone(Runnable wakeUp, Queue<Runnable> queue) {
        if (postponing) {
            queue.add(wakeUp);
        } else {
            wakeUp.run();
        }
    }

    private static void runAll(Queue<Runnable> queue) {
        for (Runnable next = queue.poll(); next != null; next = queue.poll()) {
            next.run();
        }
    }
}
