package io.mlog.broker.net;

import io.mlog.services.runtime.WakeUps;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the tasks of many connections to their event loop with one wake-up. If the loop has
 * stopped, the tasks run on the calling thread. Any thread.
 */
record LoopTasks(Executor eventLoop) implements WakeUps.Receiver<Runnable> {
    private static final Logger LOG = LoggerFactory.getLogger(LoopTasks.class);

    @Override
    public void schedule(Runnable task) {
        try {
            eventLoop.execute(task);
        } catch (RejectedExecutionException stopped) {
            task.run();
        }
    }

    @Override
    public void scheduleAll(List<Runnable> tasks) {
        schedule(() -> tasks.forEach(LoopTasks::run));
    }

    /** The failure of one connection's task must not delay the other connections. */
    private static void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error bug) {
            LOG.error("a task failed on {}", Thread.currentThread().getName(), bug);
        }
    }
}
