package io.mlog.systemtests.tiering;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;

/** Repeats a step on a thread of its own. Closing waits for the step, and throws its failure. */
public final class Repeated implements AutoCloseable {
    private final AtomicBoolean closed = new AtomicBoolean();
    private final FutureTask<Void> task;

    public interface Step {
        void run() throws Exception;
    }

    public Repeated(long pauseMs, Step step) {
        task =
                new FutureTask<>(() -> {
                    while (!closed.get()) {
                        step.run();
                        Thread.sleep(pauseMs);
                    }
                    return null;
                });
        Thread.ofPlatform().daemon().start(task);
    }

    /** Throws the failure of a step, if there was one. */
    void check() throws ExecutionException, InterruptedException {
        if (task.isDone()) {
            task.get();
        }
    }

    @Override
    public void close() throws ExecutionException {
        closed.set(true);
        try {
            task.get();
        } catch (InterruptedException e) {
            task.cancel(true);
            Thread.currentThread().interrupt();
        }
    }
}
