package io.mlog.groups.embed;

import io.mlog.groups.GroupTopics;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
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
    private final BlockingQueue<GroupTopics> waiting = new ArrayBlockingQueue<>(MAX_WAITING);
    private final Semaphore turn = new Semaphore(1);
    private boolean running;
    private volatile boolean fed;
    private volatile boolean closed;

    TopicUpdates(Consumer<GroupTopics> coordinator) {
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
        waiting.put(topics);
        synchronized (this) {
            if (!running) {
                running = true;
                Thread.ofVirtual().name("group-topics").start(this::drain);
            }
        }
    }

    /** Whether the coordinator has the first view. */
    boolean fed() {
        return fed;
    }

    private void drain() {
        turn.acquireUninterruptibly();
        try {
            for (GroupTopics topics = take(); topics != null; topics = take()) {
                handOn(topics);
            }
        } finally {
            turn.release();
        }
    }

    private void handOn(GroupTopics topics) {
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

    private synchronized @Nullable GroupTopics take() {
        if (closed) {
            waiting.clear();
        }
        GroupTopics taken = waiting.poll();
        running = taken != null;
        return taken;
    }

    /** Passes nothing more on. */
    void close() {
        closed = true;
    }

    /** Waits for the present call; the coordinator was closed, so that call ends soon. */
    void await() {
        turn.acquireUninterruptibly();
        turn.release();
    }
}
