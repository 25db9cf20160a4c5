package io.mlog.services.runtime;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.slf4j.LoggerFactory;

/**
 * Creates executors with a virtual thread per task. It is separate from {@link Workers}, which also
 * runs on Java 17.
 */
public final class VirtualWorkers {
    private VirtualWorkers() {}

    /**
     * An executor without a queue, which logs failures. Its owner limits the tasks and shuts it
     * down.
     */
    public static ExecutorService perTask(String name) {
        return Executors.newThreadPerTaskExecutor(
                Thread.ofVirtual()
                        .name(name)
                        .uncaughtExceptionHandler((_, failure) ->
                                LoggerFactory.getLogger(Workers.class)
                                        .error("a task failed on {}", name, failure))
                        .factory());
    }
}
