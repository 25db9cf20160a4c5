package io.mlog.services.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.services.metrics.Metrics;
import io.mlog.services.runtime.Workers.OnFailure;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class WorkersTest {
    private final CompletableFuture<Throwable> fatal = new CompletableFuture<>();
    private final Workers workers = new Workers(fatal::complete);
    private final CompletableFuture<Boolean> release = new CompletableFuture<>();
    private final RuntimeException bug = new IllegalStateException("a bug");

    @AfterEach
    void close() {
        release.complete(true);
        workers.close();
    }

    @Test
    void unusedExecutorsStartNoThread() {
        workers.bounded("unused-pool", 4, 1, OnFailure.LOG);
        workers.timer("unused-timer");

        assertThat(Thread.getAllStackTraces().keySet())
                .noneMatch(thread -> thread.getName().startsWith("unused-"));
    }

    @Test
    void failureStopsTheBrokerIfThePolicySaysSo() {
        workers.limitedByCallers("owner", 1, OnFailure.STOP_BROKER).execute(this::fail);

        assertThat(fatal.join()).isSameAs(bug);
    }

    @Test
    void failureOnATimerStopsTheBroker() {
        workers.timer("timer").after(0, this::fail);

        assertThat(fatal.join()).isSameAs(bug);
    }

    @Test
    void timeoutsThatAreCancelledNeitherWakeTheTimerNorAccumulate() {
        ScheduledTimer timer = workers.timer("timeouts");
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        timer.after(0, () -> thread.complete(Thread.currentThread()));
        long id = thread.join().threadId();
        Metrics metrics = new Metrics();
        metrics.add(workers);

        for (int i = 0; i < 2_000; i++) {
            Timer.Cancellable timeout = timer.after(600_000, this::fail);
            Thread.yield();
            timeout.cancel();
        }

        assertThat(ManagementFactory.getThreadMXBean().getThreadInfo(id).getWaitedCount())
                .isLessThan(10);
        for (int i = 1; i <= 100; i++) {
            timer.after(600_000 - 1_000 * i, this::fail).cancel();
        }
        assertThat(new String(metrics.scrape(), StandardCharsets.UTF_8).lines())
                .contains("mlog_executor_queued_tasks{executor=\"timeouts\"} 1.0");
    }

    @Test
    void aCancelledTaskThatStaysInTheQueueDoesNotRun() {
        ScheduledTimer timer = workers.timer("timeouts");
        CompletableFuture<Boolean> later = new CompletableFuture<>();
        timer.after(0, release::join);
        timer.after(1, this::fail).cancel();
        timer.after(2, () -> later.complete(true));

        release.complete(true);
        later.join();

        assertThat(fatal).isNotDone();
    }

    @Test
    void loggedFailureLetsLaterTasksRun() throws Exception {
        ExecutorService executor = workers.bounded("requests", 1, 2, OnFailure.LOG);
        CompletableFuture<Thread> failed = new CompletableFuture<>();

        executor.execute(() -> {
            failed.complete(Thread.currentThread());
            fail();
        });
        failed.get().join();

        assertThat(executor.submit(() -> "served").get()).isEqualTo("served");
        assertThat(fatal).isNotDone();
    }

    @Test
    void fullQueueRejectsTasksAndShowsInTheMetrics() {
        ExecutorService executor = workers.bounded("scan-", 1, 2, OnFailure.LOG);
        Metrics metrics = new Metrics();
        metrics.add(workers);
        for (int i = 0; i < 3; i++) {
            executor.execute(release::join);
        }

        assertThatThrownBy(() -> executor.execute(() -> {}))
                .isInstanceOf(RejectedExecutionException.class);
        assertThat(new String(metrics.scrape(), StandardCharsets.UTF_8))
                .contains("mlog_executor_queued_tasks{executor=\"scan\"} 2");
    }

    @Test
    void coalescingExecutorRunsOnceMoreForAllTasksThatArrivedMeanwhile() {
        AtomicInteger runs = new AtomicInteger();
        try (ExecutorService executor = workers.coalescing("updates", OnFailure.STOP_BROKER)) {
            executor.execute(release::join);
            for (int i = 0; i < 5; i++) {
                executor.execute(runs::incrementAndGet);
            }
            release.complete(true);
        }

        assertThat(runs).hasValue(1);
    }

    @Test
    void closeShutsDownEarlierAndLaterExecutorsWithoutAnInterrupt() throws Exception {
        ExecutorService earlier = workers.limitedByCallers("earlier", 1, OnFailure.LOG);
        var interrupted = earlier.submit(() -> release.join() && Thread.interrupted());

        workers.close();
        release.complete(true);

        assertThat(interrupted.get()).isFalse();
        assertThat(earlier.isShutdown()).isTrue();
        assertThat(workers.coalescing("later", OnFailure.LOG).isShutdown()).isTrue();
    }

    private void fail() {
        throw bug;
    }
}
