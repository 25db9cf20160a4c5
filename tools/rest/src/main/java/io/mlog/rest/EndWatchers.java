package io.mlog.rest;

import io.mlog.client.AdminClient;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.ListOffsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Tells followers when a partition's end moves. One pending fetch serves all followers of a
 * partition: a broker takes only a limited number of requests from a connection, so a fetch per
 * follower would block the caller's other requests. Followers get only a signal from here, and read
 * with their own permissions. Guarded by its monitor.
 */
final class EndWatchers implements AutoCloseable {
    /** Below the default of {@code connection-max-requests}. Further partitions share a wait. */
    private static final int MAX_PENDING_FETCHES = 100;

    private static final Duration FETCH_WAIT = Duration.ofSeconds(5);
    private static final long POLL_MS = 500;

    /** Limits the rate of signals for a busy partition. */
    private static final long PAUSE_MS = 5;

    private final Clients clients;
    private final RestMemory memory;
    private final Executor threads;
    private final Semaphore pendingFetches = new Semaphore(MAX_PENDING_FETCHES);
    private final Map<TopicPartition, Set<Runnable>> listeners = new HashMap<>();
    private @Nullable AdminClient admin;
    private boolean closed;

    EndWatchers(Clients clients, RestMemory memory, Executor threads) {
        this.clients = clients;
        this.memory = memory;
        this.threads = threads;
    }

    /** Calls the listener, which must not block, after each change of the last stable offset. */
    synchronized void add(String principal, TopicPartition partition, Runnable listener) {
        if (closed) {
            throw Problem.busy("the broker is stopping");
        }
        Set<Runnable> present = listeners.get(partition);
        if (present != null) {
            present.add(listener);
            return;
        }
        FollowerMemory.Lease lease = memory.forWatcher(principal);
        AdminClient client = admin != null ? admin : clients.connectAsBroker();
        admin = client;
        listeners.put(partition, new HashSet<>(Set.of(listener)));
        threads.execute(() -> {
            try (lease) {
                watch(client, partition);
            } catch (Problem stopping) {
                // Only an interruption ends the loop this way.
            }
        });
    }

    synchronized void remove(TopicPartition partition, Runnable listener) {
        Set<Runnable> present = listeners.get(partition);
        if (present != null) {
            present.remove(listener);
        }
    }

    private void watch(AdminClient client, TopicPartition partition) {
        long known = -1;
        while (isWanted(partition)) {
            try {
                long end =
                        Problem.await(
                                        client.records()
                                                .listOffset(partition, new ListOffsets.At.Latest()))
                                .orElseThrow();
                boolean moved = end != known;
                known = end;
                if (moved) {
                    listenersOf(partition).forEach(Runnable::run);
                }
                awaitRecord(client, partition, end);
            } catch (Problem failure) {
                // The followers find out for themselves whether the topic still exists.
                listenersOf(partition).forEach(Runnable::run);
                known = -1;
                RestMemory.pause(POLL_MS);
            }
        }
    }

    private void awaitRecord(AdminClient client, TopicPartition partition, long end) {
        if (!pendingFetches.tryAcquire()) {
            RestMemory.pause(PAUSE_MS);
            if (!awaitShared(client, partition, end)) {
                RestMemory.pause(POLL_MS);
            }
            return;
        }
        try {
            RestMemory.pause(PAUSE_MS);
            Problem.await(
                    client.records().fetch(partition, end, 1, 1, FETCH_WAIT).thenAccept(_ -> {}));
        } finally {
            pendingFetches.release();
        }
    }

    /** Sends no request while the partition is idle. Returns false if it has to be polled. */
    private boolean awaitShared(AdminClient client, TopicPartition partition, long end) {
        CompletableFuture<Boolean> ready = client.records().awaitRecord(partition, end);
        try {
            while (true) {
                try {
                    return ready.get(FETCH_WAIT.toMillis(), TimeUnit.MILLISECONDS);
                } catch (TimeoutException idle) {
                    if (listenersOf(partition).isEmpty()) {
                        return true;
                    }
                }
            }
        } catch (ExecutionException closing) {
            return false;
        } catch (InterruptedException e) {
            throw Problem.interrupted(e);
        } finally {
            ready.cancel(false);
        }
    }

    private synchronized List<Runnable> listenersOf(TopicPartition partition) {
        return new ArrayList<>(listeners.getOrDefault(partition, Set.of()));
    }

    /** Ends the watch of a partition without listeners, and the client with the last watch. */
    private synchronized boolean isWanted(TopicPartition partition) {
        if (closed) {
            return false;
        }
        if (!listeners.remove(partition, Set.<Runnable>of())) {
            return true;
        }
        if (listeners.isEmpty() && admin != null) {
            threads.execute(admin::close);
            admin = null;
        }
        return false;
    }

    @Override
    public void close() {
        AdminClient open;
        synchronized (this) {
            closed = true;
            open = admin;
        }
        if (open != null) {
            open.close();
        }
    }
}
