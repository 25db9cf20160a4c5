package io.mlog.groups.embed;

import io.mlog.groups.GroupTopics;
import io.mlog.services.runtime.Workers;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the cluster's topics to the coordinator, which may take seconds: for a deleted topic the
 * coordinator waits until the offsets are deleted too. So this runs on its own thread while there
 * are new views; the caller is blocked only when {@value #MAX_WAITING} views wait. No view is
 * skipped: the offsets of a topic that existed in one view only are deleted as well.
 *
 * <p>The caller itself passes on the first view, since a coordinator that becomes leader before it
 * knows the topics takes all partitions away from its members.
 */
final class TopicUpdates {
    private static final Logger LOG = LoggerFactory.getLogger(TopicUpdates.class);

    static final int MAX_WAITING = 64;

    private final Consumer<GroupTopics> coordinator;
    private final ExecutorService thread;
    private final Semaphore queueSlots = new Semaphore(MAX_WAITING);
    private volatile boolean fed;
    private volatile boolean closed;

    TopicUpdates(Consumer<GroupTopics> coordinator, Workers workers) {
        this.thread = workers.limitedByCallers("group-topics", 1, Workers.OnFailure.LOG);
        this.coordinator = coordinator;
    }

    /** Called in order, by one thread. */
    void offer(GroupTopics topics) throws InterruptedException {
        if (closed) {
            return;
        }
        if (!fed) {
            coordinator.accept(topics);
            fed = true;
            return;
        }
        queueSlots.acquire();
        thread.execute(() -> {
            queueSlots.release();
            if (!closed) {
                apply(topics);
            }
        });
    }

    /** Whether the coordinator has the first view. */
    boolean fed() {
        return fed;
    }

    private void apply(GroupTopics topics) {
        try {
            coordinator.accept(topics);
        } catch (RuntimeException e) {
            if (!closed) { // otherwise the coordinator has ended and refuses everything
                LOG.error(
                        "the group coordinator could not apply topic update {}",
                        topics.version(),
                        e);
            }
        }
    }

    /** Passes nothing more on. */
    void close() {
        closed = true;
    }

    /** Waits for the present call; the coordinator was closed, so that call ends soon. */
    void await() {
        thread.close();
    }
}
