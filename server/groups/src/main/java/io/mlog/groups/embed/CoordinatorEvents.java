package io.mlog.groups.embed;

import io.mlog.services.runtime.SerialTasks;
import io.mlog.services.runtime.WakeUps;
import io.mlog.services.runtime.Workers;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.coordinator.common.runtime.CoordinatorEvent;
import org.apache.kafka.coordinator.common.runtime.CoordinatorEventProcessor;

/**
 * Runs the events of one of Kafka's coordinators, with {@link SerialTasks} for each partition. A
 * commit runs on the event loop that read it, and is completed by the thread that advances the high
 * watermark. Assignments, descriptions and all other events run on the coordinator's threads. Any
 * thread.
 */
public final class CoordinatorEvents implements CoordinatorEventProcessor {
    /**
     * The events whose work does not grow with the state of their group. Kafka shows an event's
     * name only in its text. An event that Kafka renames merely pays for a hand-off.
     */
    private static final Set<String> SHORT_EVENTS =
            Set.of(
                    "CoordinatorWriteEvent(name=commit-offset)",
                    "CoordinatorWriteEvent(name=txn-commit-offset)",
                    "CoordinatorWriteEvent(name=classic-group-heartbeat)",
                    "CoordinatorWriteEvent(name=write-share-group-state)",
                    "CoordinatorCompleteTransactionEvent(name=write-txn-marker)",
                    "InternalEvent(name=FlushBatch)",
                    "InternalEvent(name=HighWatermarkUpdate)");

    private final ExecutorService threads;
    private final Map<TopicPartition, SerialTasks> partitions = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /** Starts no thread yet. The limits of the connections bound the number of events. */
    public CoordinatorEvents(Workers workers, String threadName, int threadCount) {
        threads =
                workers.bounded(threadName, threadCount, Integer.MAX_VALUE, Workers.OnFailure.LOG);
    }

    @Override
    public void enqueueLast(CoordinatorEvent event) {
        enqueue(event, false);
    }

    @Override
    public void enqueueFirst(CoordinatorEvent event) {
        enqueue(event, true);
    }

    private void enqueue(CoordinatorEvent event, boolean first) {
        if (closed) {
            throw stopped();
        }
        partitions
                .computeIfAbsent(event.key(), _ -> new SerialTasks(this::execute))
                .add(() -> run(event), SHORT_EVENTS.contains(event.toString()), first);
    }

    private void run(CoordinatorEvent event) {
        if (closed) {
            event.complete(stopped());
        } else {
            event.run();
        }
    }

    /**
     * Runs long work that follows an event, such as building a large response. An update of the
     * high watermark completes the event, so that work would otherwise delay an event loop or the
     * journal.
     */
    public void continueOnOwnThread(Runnable work) {
        if (WakeUps.arePostponed()) {
            execute(work);
        } else {
            work.run();
        }
    }

    /** After the stop, the callers' threads reject the remaining events. */
    private void execute(Runnable task) {
        try {
            threads.execute(task);
        } catch (RejectedExecutionException stopped) {
            closed = true;
            task.run();
        }
    }

    private static RejectedExecutionException stopped() {
        return new RejectedExecutionException("the coordinator has stopped");
    }

    /** Waits for the running events, and rejects all others. */
    @Override
    public void close() {
        closed = true;
        for (SerialTasks partition : partitions.values()) {
            CompletableFuture<Void> drained = new CompletableFuture<>();
            partition.execute(() -> drained.complete(null));
            drained.join();
        }
        threads.shutdown();
    }
}
