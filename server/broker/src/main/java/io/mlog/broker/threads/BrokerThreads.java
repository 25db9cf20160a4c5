package io.mlog.broker.threads;

import io.mlog.broker.config.StorageConfig;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The pools of threads that a broker starts. */
public final class BrokerThreads {
    private BrokerThreads() {}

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
