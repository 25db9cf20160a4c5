package io.mlog.services.runtime;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Owns some state as a thread would: its tasks run one at a time, in order. Ordinary tasks run on
 * an executor, and may block. A short task needs no hand-off if no other task is in its way. It
 * then runs on the thread that added it, when that thread has finished its {@link WakeUps ready
 * work}.
 *
 * <p>A task never runs inside the call that adds it, so callers may hold locks. Callers limit the
 * number of tasks. Any thread; guarded by its monitor, which is not held while a task runs.
 */
public final class SerialTasks implements Executor {
    /** After so many short tasks, the executor continues. Others can add tasks without end. */
    static final int MAX_SHORT_TASKS = 256;

    private final Executor executor;
    private final Deque<Task> queue = new ArrayDeque<>();
    private final Runnable runOnCaller = this::runOnCaller;
    private final Runnable runOnExecutor = this::runOnExecutor;

    /** Whether a thread runs the tasks, or the executor is about to. */
    private boolean taken;

    private record Task(Runnable work, boolean isShort) {}

    /**
     * Has no tasks yet.
     *
     * @param executor must not reject tasks. What a task throws is thrown on it, so its failure
     *     policy applies.
     */
    public SerialTasks(Executor executor) {
        this.executor = executor;
    }

    /** Adds a task that may block or take long. */
    @Override
    public void execute(Runnable task) {
        add(task, false, false);
    }

    /** Adds a task that an event loop or the journal's thread may run. */
    public void executeShort(Runnable task) {
        add(task, true, false);
    }

    /** Adds a task, which with {@code first} precedes those that wait. */
    public void add(Runnable work, boolean isShort, boolean first) {
        boolean onCaller = isShort && WakeUps.arePostponed();
        synchronized (this) {
            if (first) {
                queue.addFirst(new Task(work, isShort));
            } else {
                queue.addLast(new Task(work, isShort));
            }
            if (taken) {
                return;
            }
            taken = !onCaller;
        }
        if (onCaller) {
            WakeUps.runFirst(runOnCaller);
        } else {
            executor.execute(runOnExecutor);
        }
    }

    /** A timer that adds its tasks here. A task that another one cancels does not run. */
    public Timer timer(Timer clock) {
        return new Timer() {
            @Override
            public Cancellable after(long delayMs, Runnable task) {
                AtomicBoolean cancelled = new AtomicBoolean();
                Runnable unlessCancelled =
                        () -> {
                            if (!cancelled.get()) {
                                task.run();
                            }
                        };
                Cancellable due = clock.after(delayMs, () -> execute(unlessCancelled));
                return () -> {
                    cancelled.set(true);
                    due.cancel();
                };
            }

            @Override
            public long nowMs() {
                return clock.nowMs();
            }
        };
    }

    private void runOnCaller() {
        synchronized (this) {
            if (taken || queue.isEmpty()) {
                return;
            }
            taken = true;
        }
        runShortTasks();
    }

    /** The responses of short tasks never wait for an ordinary task, which may block. */
    private void runOnExecutor() {
        Task first = next(false);
        if (first != null) {
            run(first);
        }
        WakeUps.after(this::runShortTasks);
    }

    private void runShortTasks() {
        for (int i = 0; i < MAX_SHORT_TASKS; i++) {
            Task next = next(true);
            if (next == null) {
                break;
            }
            run(next);
        }
        synchronized (this) {
            if (queue.isEmpty()) {
                taken = false;
                return;
            }
        }
        executor.execute(runOnExecutor);
    }

    /** Removes the first task if it is of that kind. */
    private synchronized @Nullable Task next(boolean isShort) {
        Task first = queue.peekFirst();
        return first != null && first.isShort == isShort ? queue.removeFirst() : null;
    }

    private void run(Task task) {
        try {
            task.work.run();
        } catch (RuntimeException | Error bug) {
            executor.execute(() -> {
                throw bug;
            });
        }
    }
}
