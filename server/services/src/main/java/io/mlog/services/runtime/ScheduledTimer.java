package io.mlog.services.runtime;

import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * One thread that runs scheduled tasks, one after the other. Its queue is bounded by the number of
 * waiting requests. {@link Workers#timer} creates one.
 */
public final class ScheduledTimer implements Timer, AutoCloseable {
    private final ScheduledThreadPoolExecutor executor;
    private final Consumer<Throwable> fatal;

    ScheduledTimer(ScheduledThreadPoolExecutor executor, Consumer<Throwable> fatal) {
        this.executor = executor;
        this.fatal = fatal;
    }

    @Override
    public Cancellable after(long delayMs, Runnable task) {
        ScheduledFuture<?> scheduled =
                executor.schedule(() -> run(task), delayMs, TimeUnit.MILLISECONDS);
        return () -> scheduled.cancel(false);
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
