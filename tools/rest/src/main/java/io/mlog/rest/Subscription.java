package io.mlog.rest;

import io.mlog.model.TopicPartition;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One reader's wait for new records, from its creation until it is closed or its memory is needed.
 * Guarded by its monitor.
 */
final class Subscription implements AutoCloseable {
    private final EndWatchers watchers;
    private final RestMemory memory;
    private final Executor threads;
    private final String principal;
    private final Map<TopicPartition, Runnable> listeners = new HashMap<>();
    private final BitSet moved = new BitSet();
    private FollowerMemory.@Nullable Lease lease;
    private boolean closed;

    Subscription(EndWatchers watchers, RestMemory memory, Executor threads, String principal) {
        this.watchers = watchers;
        this.memory = memory;
        this.threads = threads;
        this.principal = principal;
    }

    /**
     * Watches the reader's partitions that are not watched yet. They count as moved, because
     * records may have arrived since the reader's last step.
     */
    synchronized void cover(TopicReader reader) {
        int size = reader.cursor().size();
        if (closed || listeners.size() == size) {
            return;
        }
        FollowerMemory.Lease larger = memory.forFollower(principal, size, this::closeSoon);
        if (lease != null) {
            lease.close();
        }
        lease = larger;
        for (int i = listeners.size(); i < size; i++) {
            int index = i;
            Runnable listener = () -> signal(index);
            watchers.add(principal, reader.partition(index), listener);
            listeners.put(reader.partition(index), listener);
            moved.set(index);
        }
    }

    /** On another thread, because the caller may hold the monitor of another subscription. */
    private void closeSoon() {
        try {
            threads.execute(this::close);
        } catch (RejectedExecutionException stopping) {
            // The request ends with its connection.
        }
    }

    private synchronized void signal(int index) {
        moved.set(index);
        notifyAll();
    }

    /** Waits until the reader is behind, the deadline passes, or this subscription is closed. */
    synchronized void await(TopicReader reader, long deadlineNanos) {
        try {
            while (reader.isCaughtUp()
                    && moved.isEmpty()
                    && !closed
                    && deadlineNanos - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
            }
        } catch (InterruptedException e) {
            throw Problem.interrupted(e);
        }
        reader.moved(moved);
        moved.clear();
    }

    synchronized boolean isClosed() {
        return closed;
    }

    @Override
    public synchronized void close() {
        closed = true;
        listeners.forEach(watchers::remove);
        if (lease != null) {
            lease.close();
        }
        notifyAll();
    }
}
