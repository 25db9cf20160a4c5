package io.mlog.storage.journal;

import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The logs whose segments have enough new bytes to be written back before the next checkpoint, so
 * that its fsyncs find little to write. They are visited in turn at a fixed rate: with more logs,
 * the pieces get larger and the cost stays the same.
 *
 * <p>Any thread adds logs, and the checkpointer's thread runs the steps. The monitor is never held
 * during I/O.
 */
final class WritebackQueue {
    private static final long PAUSE_MS = 20;

    private final Set<JournaledLog> logs = new LinkedHashSet<>(); // guarded by this

    /** Whether a step is due without a wake-up. Guarded by this. */
    private boolean scheduled;

    private long nextAtMs = Long.MIN_VALUE;

    /** Returns whether the checkpointer must be woken. */
    synchronized boolean add(JournaledLog log) {
        logs.add(log);
        boolean wake = !scheduled;
        scheduled = true;
        return wake;
    }

    /** Visits the next log if that is due; returns the time until the next step. */
    long step(long nowMs) {
        if (nowMs >= nextAtMs) {
            JournaledLog log = take();
            if (log == null) {
                return JournalCheckpointer.IDLE;
            }
            log.startWriteback(false);
            nextAtMs = nowMs + PAUSE_MS;
        }
        return nextAtMs - nowMs;
    }

    private synchronized @Nullable JournaledLog take() {
        Iterator<JournaledLog> waiting = logs.iterator();
        scheduled = waiting.hasNext();
        if (!scheduled) {
            return null;
        }
        JournaledLog log = waiting.next();
        waiting.remove();
        return log;
    }
}
