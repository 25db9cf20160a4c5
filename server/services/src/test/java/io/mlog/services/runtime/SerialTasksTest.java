package io.mlog.services.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SerialTasksTest {
    private final Queue<Runnable> handedOff = new ArrayDeque<>();
    private final SerialTasks tasks = new SerialTasks(handedOff::add);
    private final List<String> ran = new ArrayList<>();

    private Runnable task(String name) {
        return () -> ran.add(name);
    }

    private void runExecutor() {
        while (!handedOff.isEmpty()) {
            handedOff.remove().run();
        }
    }

    @Test
    void shortTasksRunOnTheCallerAfterItsWorkAndBeforeItsHandOffs() {
        WakeUps.Receiver<String> journal = ran::add;

        WakeUps.after(() -> {
            WakeUps.handOff(journal, "flush");
            tasks.executeShort(task("second"));
            tasks.add(task("first"), true, true);
            ran.add("work");
        });

        assertThat(ran).containsExactly("work", "first", "second", "flush");
        assertThat(handedOff).isEmpty();
    }

    @Test
    void aCallerThatMayHoldLocksRunsNoTask() {
        tasks.executeShort(task("a"));
        tasks.executeShort(task("b"));

        assertThat(ran).isEmpty();
        assertThat(handedOff).hasSize(1);
        runExecutor();
        assertThat(ran).containsExactly("a", "b");
    }

    @Test
    void theCallerStopsAtATaskThatMayBlock() {
        WakeUps.after(() ->
                tasks.executeShort(() -> {
                    tasks.execute(() -> ran.add("load, postponing " + WakeUps.arePostponed()));
                    tasks.executeShort(task("commit"));
                }));

        assertThat(ran).isEmpty();
        assertThat(handedOff).hasSize(1);
        runExecutor();
        assertThat(ran).containsExactly("load, postponing false", "commit");
    }

    @Test
    void theCallerLeavesEndlessTasksToTheExecutor() {
        WakeUps.after(
                () -> IntStream.range(0, 1000).forEach(_ -> tasks.executeShort(task("commit"))));

        assertThat(ran).hasSize(SerialTasks.MAX_SHORT_TASKS);
        runExecutor();
        assertThat(ran).hasSize(1000);
    }

    @Test
    void aFailureIsThrownOnTheExecutorAndLaterTasksRun() {
        WakeUps.after(() -> {
            tasks.executeShort(() -> {
                throw new IllegalStateException("planted");
            });
            tasks.executeShort(task("later"));
        });

        assertThat(ran).containsExactly("later");
        assertThatThrownBy(this::runExecutor).hasMessage("planted");
    }

    @Test
    void aTimeoutThatIsDueCanStillBeCancelledByAnEarlierTask() {
        List<Runnable> due = new ArrayList<>();
        Timer clock =
                new Timer() {
                    @Override
                    public Cancellable after(long delayMs, Runnable task) {
                        due.add(task);
                        return () -> {};
                    }

                    @Override
                    public long nowMs() {
                        return 0;
                    }
                };
        Timer.Cancellable timeout = tasks.timer(clock).after(1, task("cancelled"));
        tasks.timer(clock).after(1, task("other"));
        tasks.execute(timeout::cancel);

        due.forEach(Runnable::run);
        runExecutor();

        assertThat(ran).containsExactly("other");
    }

    @Test
    void tasksOfManyThreadsNeverOverlapAndKeepEachThreadsOrder() throws InterruptedException {
        int threads = 4;
        int each = 20_000;
        int[] inOrder = new int[threads];
        int[] total = {0};
        CountDownLatch done = new CountDownLatch(threads * each);
        try (ExecutorService pool = Executors.newCachedThreadPool()) {
            SerialTasks shared = new SerialTasks(pool);
            for (int thread = 0; thread < threads; thread++) {
                int own = thread;
                pool.execute(() -> {
                    for (int i = 0; i < each; i++) {
                        int number = i;
                        Runnable task =
                                () -> {
                                    inOrder[own] += inOrder[own] == number ? 1 : 0;
                                    total[0]++;
                                    done.countDown();
                                };
                        WakeUps.after(() -> shared.add(task, number % 500 != 0, false));
                    }
                });
            }
            done.await();
        }

        assertThat(inOrder).containsOnly(each);
        assertThat(total).containsExactly(threads * each);
    }
}
