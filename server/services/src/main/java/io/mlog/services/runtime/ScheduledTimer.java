package io.mlog.services.runtime;

import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One thread that runs scheduled tasks, one after the other. Its queue is bounded by the number of
 * waiting requests. {@link Workers#timer} creates one.
 */
public final class ScheduledTimer implements Timer, AutoCloseable {
    private final ScheduledThreadPoolExecutor executor;
    private final Consumer<Throwable> fatal;

    /**
     * Stays in the queue when it is cancelled. A task that becomes the first of the queue wakes the
     * thread, so otherwise nearly every waiting request would. Guarded by this.
     */
    private @Nullable Entry kept;

    private final class Entry implements Cancellable, Runnable {
        private final long dueMs;
        private final ScheduledFuture<?> scheduled;

        /** Null once it has begun or is cancelled. */
        private volatile @Nullable Runnable task;

        Entry(Runnable task, long delayMs) {
            this.task = task;
            dueMs = nowMs() + Math.min(delayMs, Integer.MAX_VALUE);
            scheduled = executor.schedule(this, delayMs, TimeUnit.MILLISECONDS);
        }

        @Override
        public void run() {
            Runnable due = task;
            task = null;
            if (due != null) {
                ScheduledTimer.this.run(due);
            }
        }

        @Override
        public void cancel() {
            synchronized (ScheduledTimer.this) {
                task = null;
                if (equals(kept)) {
                    return;
                }
            }
            scheduled.cancel(false);
        }
    }

    ScheduledTimer(ScheduledThreadPoolExecutor executor, Consumer<Throwable> fatal) {
        this.executor = executor;
        this.fatal = fatal;
    }

    @Override
    public Cancellable after(long delayMs, Runnable task) {
        Entry entry = new Entry(task, delayMs);
        if (delayMs > 0) {
            keepIfEarliest(entry);
        }
        return entry;
    }

    private synchronized void keepIfEarliest(Entry entry) {
        Entry before = kept;
        if (before == null || before.scheduled.isDone() || entry.dueMs < before.dueMs) {
            kept = entry;
            if (before != null && before.task == null) {
                before.scheduled.cancel(false);
            }
        }
    }

    @Override
    public long nowMs() {
        return System.nanoTime() / 1_000_000;
    }

    /** Runs {@code task} repeatedly, {@code periodMs} after the end of each run. */
    public void every(long periodMs, Runnable task) {
        executor.scheduleWithFixedDelay(() -> run(task), periodMs, periodMs, TimeUnit.MILLISECONDS);
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error bug) {
            fatal.accept(bug);
        }
    }

    /**
     * Ends after the tasks that are due, without the interrupt that would close a file which one of
     * them uses.
     */
    public void finish() {
        executor.shutdown();
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
