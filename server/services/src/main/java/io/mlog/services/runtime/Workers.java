package io.mlog.services.runtime;

import io.mlog.services.metrics.MetricSource;
import io.mlog.services.metrics.Samples;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.RejectedExecutionHandler;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor.AbortPolicy;
import java.util.concurrent.ThreadPoolExecutor.DiscardPolicy;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/**
 * Creates a broker's executors and threads, and reports their queues as metrics. Thread-safe.
 *
 * <p>An executor has threads only while it has work, so creating one costs almost nothing. Threads
 * have the executor's name, followed by a number if the name ends with a hyphen. The broker shuts
 * all executors down at the end of its stop; an owner may shut its own down earlier.
 */
public final class Workers implements MetricSource, AutoCloseable {
    private static final int IDLE_SECONDS = 10;

    /**
     * What happens when a task throws. A task that completes a future fails that future instead.
     */
    public enum OnFailure {
        /** For tasks that own state, which the failure may have left inconsistent. */
        STOP_BROKER,
        /** For tasks that serve one request. Later tasks still run. */
        LOG
    }

    private record Named(String name, ThreadPoolExecutor executor) {}

    private final Consumer<Throwable> fatal;
    private final int roundSpeedup;
    private final List<Named> all = new ArrayList<>(); // guarded by this
    private boolean closed; // guarded by this

    /** {@code fatal} stops the broker. */
    public Workers(Consumer<Throwable> fatal) {
        this(fatal, 1);
    }

    /** The same, with background rounds that come {@code roundSpeedup} times as often. */
    public Workers(Consumer<Throwable> fatal, int roundSpeedup) {
        if (roundSpeedup < 1) {
            throw new IllegalArgumentException("the speedup of rounds is " + roundSpeedup);
        }
        this.fatal = fatal;
        this.roundSpeedup = roundSpeedup;
    }

    /**
     * The period of a background round, which tests shorten. Do not use it for a timeout: a busy
     * test machine would exceed that.
     */
    public long roundMs(long normalMs) {
        return Math.max(1, normalMs / roundSpeedup);
    }

    /**
     * An executor that throws {@link RejectedExecutionException} when {@code maxQueued} tasks wait,
     * and after its shutdown.
     */
    public ExecutorService bounded(String name, int threads, int maxQueued, OnFailure onFailure) {
        return executor(name, threads, maxQueued, onFailure, new AbortPolicy());
    }

    /** An executor whose callers limit the number of tasks. It drops tasks after its shutdown. */
    public ExecutorService limitedByCallers(String name, int threads, OnFailure onFailure) {
        return executor(name, threads, Integer.MAX_VALUE, onFailure, new DiscardPolicy());
    }

    /**
     * One thread for a task that handles all pending work. It drops the task while another one
     * waits, and after its shutdown.
     */
    public ExecutorService coalescing(String name, OnFailure onFailure) {
        return executor(name, 1, 1, onFailure, new DiscardPolicy());
    }

    /**
     * An executor with a virtual thread per task, which logs failures. Its owner limits the tasks
     * and shuts it down.
     */
    public static ExecutorService virtualPerTask(String name) {
        return Executors.newThreadPerTaskExecutor(
                Thread.ofVirtual().name(name).uncaughtExceptionHandler(Workers::log).factory());
    }

    /** A timer whose thread starts with the first task. A task that throws stops the broker. */
    public ScheduledTimer timer(String name) {
        ScheduledThreadPoolExecutor executor =
                new ScheduledThreadPoolExecutor(
                        1, threads(name, OnFailure.STOP_BROKER).factory(), new DiscardPolicy());
        executor.setRemoveOnCancelPolicy(true);
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        register(name, executor);
        return new ScheduledTimer(executor, fatal);
    }

    /** Starts a thread for one task, which its owner must end. A failure stops the broker. */
    public Thread start(String name, Runnable task) {
        return threads(name, OnFailure.STOP_BROKER).start(task);
    }

    private ExecutorService executor(
            String name,
            int threads,
            int maxQueued,
            OnFailure onFailure,
            RejectedExecutionHandler rejected) {
        ThreadPoolExecutor executor =
                new ThreadPoolExecutor(
                        threads,
                        threads,
                        IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(maxQueued),
                        threads(name, onFailure).factory(),
                        rejected);
        executor.allowCoreThreadTimeOut(true);
        register(name, executor);
        return executor;
    }

    private Thread.Builder.OfPlatform threads(String name, OnFailure onFailure) {
        Thread.Builder.OfPlatform threads =
                Thread.ofPlatform()
                        .daemon()
                        .uncaughtExceptionHandler((thread, failure) -> {
                            if (onFailure == OnFailure.STOP_BROKER) {
                                fatal.accept(failure);
                            } else {
                                log(thread, failure);
                            }
                        });
        return name.endsWith("-") ? threads.name(name, 0) : threads.name(name);
    }

    private static void log(Thread thread, Throwable failure) {
        LoggerFactory.getLogger(Workers.class)
                .error("a task failed on {}", thread.getName(), failure);
    }

    private synchronized void register(String name, ThreadPoolExecutor executor) {
        all.removeIf(each -> each.executor.isTerminated());
        all.add(
                new Named(
                        name.endsWith("-") ? name.substring(0, name.length() - 1) : name,
                        executor));
        if (closed) {
            executor.shutdown();
        }
    }

    @Override
    public synchronized void collect(Samples samples) {
        Map<String, Integer> queued = new TreeMap<>();
        for (Named each : all) {
            if (!each.executor.isTerminated()) {
                queued.merge(each.name, each.executor.getQueue().size(), Integer::sum);
            }
        }
        queued.forEach((name, count) ->
                samples.gauge(
                        "mlog_executor_queued_tasks",
                        "Tasks that wait for a thread of an executor, or that a timer has scheduled.",
                        count,
                        "executor",
                        name));
    }

    /** Interrupts no task, because an interrupt would close the file that the task reads. */
    @Override
    public synchronized void close() {
        closed = true;
        all.forEach(each -> each.executor.shutdown());
    }
}
