package io.mlog.broker.threads;

import io.mlog.broker.config.FlushMethod;
import io.mlog.broker.config.StorageConfig;
import io.mlog.partitions.flush.FlushMeter;
import io.mlog.partitions.flush.Flusher;
import io.mlog.partitions.flush.GroupFlusher;
import io.mlog.partitions.flush.JournalFlusher;
import io.mlog.storage.journal.Journal;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The pools of threads that a broker starts. */
public final class BrokerThreads {
    /** Threads that fsync segments. */
    private static final int FILE_THREADS = 4;

    private BrokerThreads() {}

    /** Starts the flusher that {@code flush-method} selects. */
    public static Flusher flusher(
            StorageConfig storage, Journal journal, FlushMeter meter, Consumer<Throwable> fatal) {
        return storage.flushMethod() == FlushMethod.FILES
                ? new GroupFlusher(FILE_THREADS, meter, fatal)
                : new JournalFlusher(journal, FILE_THREADS, meter, fatal);
    }

    public static ExecutorService forRecovery(StorageConfig storage) {
        int threads =
                storage.recoveryThreads() > 0
                        ? storage.recoveryThreads()
                        : Runtime.getRuntime().availableProcessors();
        return Executors.newFixedThreadPool(
                threads, Thread.ofPlatform().daemon().name("mlog-recovery-", 0).factory());
    }

    /** At most one turn waits, and none is accepted after the close. */
    public static ExecutorService forReconciler() {
        return new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(1),
                Thread.ofPlatform().daemon().name("mlog-reconciler").factory(),
                new ThreadPoolExecutor.DiscardPolicy());
    }

    /** Threads that exist only while there is work; work is refused when too much waits. */
    public static ExecutorService onDemand(String name, int count, int maxWaiting) {
        ThreadPoolExecutor threads =
                new ThreadPoolExecutor(
                        count,
                        count,
                        10,
                        TimeUnit.SECONDS,
                        new ArrayBlockingQueue<>(maxWaiting),
                        Thread.ofPlatform().daemon().name(name, 0).factory());
        threads.allowCoreThreadTimeOut(true);
        return threads;
    }
}
