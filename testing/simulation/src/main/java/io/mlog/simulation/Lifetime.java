package io.mlog.simulation;

import io.mlog.services.runtime.Timer;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/** One run of a process: its timer and its threads. Tasks still waiting at its end never run. */
final class Lifetime implements Timer, Executor {
    /** Largest delay of a timer. */
    private static final int TIMER_SLACK_MICROS = 1000;

    /** Time until another thread starts a task that it was given. */
    private static final int HAND_OVER_MICROS = 30;

    private final Scheduler scheduler;
    private final RandomGenerator random;
    private final String name;
    private final String timer;
    private final String task;
    private boolean over;
    private long asleepUntilMicros;

    Lifetime(Scheduler scheduler, RandomGenerator random, String name) {
        this.scheduler = scheduler;
        this.random = random;
        this.name = name;
        this.timer = name + " timer";
        this.task = name + " task";
    }

    String name() {
        return name;
    }

    boolean isOver() {
        return over;
    }

    void end() {
        over = true;
    }

    /** The process or its machine is paused until that time: due tasks run afterwards. */
    void sleep(long untilMicros) {
        asleepUntilMicros = untilMicros;
    }

    @Override
    public long nowMs() {
        return scheduler.nowMs();
    }

    @Override
    public Cancellable after(long delayMs, Runnable action) {
        long slack = random.nextInt(TIMER_SLACK_MICROS);
        return afterMicros(delayMs * 1000 + slack, timer, action)::cancel;
    }

    Scheduler.Event afterMicros(long delayMicros, String what, Runnable action) {
        return scheduler.after(delayMicros, what, () -> whenAwake(what, action));
    }

    private void whenAwake(String what, Runnable action) {
        long sleeps = asleepUntilMicros - scheduler.nowMicros();
        if (over) {
            return;
        }
        if (sleeps > 0) {
            scheduler.after(sleeps, what, () -> whenAwake(what, action));
        } else {
            action.run();
        }
    }

    /** Runs {@code action} repeatedly, {@code periodMs} after the end of each run. */
    void every(long periodMs, Runnable action) {
        after(
                periodMs,
                () -> {
                    action.run();
                    every(periodMs, action);
                });
    }

    @Override
    public void execute(Runnable action) {
        afterMicros(random.nextInt(HAND_OVER_MICROS), task, action);
    }
}
