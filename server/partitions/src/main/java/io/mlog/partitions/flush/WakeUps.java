package io.mlog.partitions.flush;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Postpones the wake-ups that one request causes until all of its partitions are handled. Otherwise
 * the first partition would get a journal round and a fetch response of its own, and the others a
 * second one.
 *
 * <p>Each thread has its own instance. The number of partitions in a request bounds the queues.
 */
public final class WakeUps {
    private static final ThreadLocal<WakeUps> OF_THREAD = ThreadLocal.withInitial(WakeUps::new);

    private final List<FlushTarget> flushes = new ArrayList<>();
    private final Queue<Runnable> fetches = new ArrayDeque<>();
    private boolean postponing;

    /** The flusher of all {@link #flushes}; null while there are none. */
    private @Nullable Flusher flusher;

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
            own.scheduleFlushes();
            own.runFetches();
        }
    }

    /** Requests a flush, at once unless this thread is inside {@link #after}. */
    public static void flush(Flusher flusher, FlushTarget target) {
        WakeUps own = OF_THREAD.get();
        // One thread can serve several brokers in the same process.
        if (own.postponing && (own.flusher == null || flusher.equals(own.flusher))) {
            own.flusher = flusher;
            own.flushes.add(target);
        } else {
            flusher.schedule(target);
        }
    }

    /** Continues a waiting fetch, at once unless this thread is inside {@link #after}. */
    public static void fetch(Runnable attempt) {
        WakeUps own = OF_THREAD.get();
        if (own.postponing) {
            own.fetches.add(attempt);
        } else {
            attempt.run();
        }
    }

    private void scheduleFlushes() {
        if (flusher != null) {
            flusher.scheduleAll(flushes);
            flusher = null;
            flushes.clear();
        }
    }

    private void runFetches() {
        for (Runnable next = fetches.poll(); next != null; next = fetches.poll()) {
            next.run();
        }
    }
}
