package io.mlog.shares;

import io.mlog.services.runtime.Timer;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.Executor;

/** An executor and a timer whose tasks run on the test's thread, in the order of their times. */
public final class Steps implements Executor, Timer {
    private static final int MAX_TASKS_AT_ONE_TIME = 100_000;

    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(
                    Comparator.comparingLong(Task::atMs).thenComparingLong(Task::sequence));

    /** How often the time was read. Each visit of a loaded partition does so. */
    public int clockReads;

    private long nowMs = 1_000_000;
    private long sequence;

    private record Task(long atMs, long sequence, Runnable action) {}

    @Override
    public void execute(Runnable action) {
        after(0, action);
    }

    @Override
    public Cancellable after(long delayMs, Runnable action) {
        Task task = new Task(nowMs + delayMs, sequence++, action);
        tasks.add(task);
        return () -> tasks.remove(task);
    }

    @Override
    public long nowMs() {
        clockReads++;
        return nowMs;
    }

    /** Runs the tasks that are due now. */
    public void run() {
        pass(0);
    }

    /** Lets time pass. Fails if tasks keep creating tasks without waiting. */
    public void pass(long ms) {
        long untilMs = nowMs + ms;
        int count = 0;
        while (!tasks.isEmpty() && tasks.element().atMs <= untilMs) {
            Task task = tasks.remove();
            count = task.atMs > nowMs ? 0 : count + 1;
            if (count > MAX_TASKS_AT_ONE_TIME) {
                throw new AssertionError("the tasks spin");
            }
            nowMs = task.atMs;
            task.action.run();
        }
        nowMs = untilMs;
    }

    public boolean isIdle() {
        return tasks.isEmpty();
    }
}
