package io.mlog.services;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A part of one {@link MemoryKind}'s share, granted in the order of the requests. A request that
 * exceeds the whole part is granted when no other memory is leased. Any thread; guarded by its
 * monitor.
 */
public final class MemoryQueue {
    private static final int MAX_WAITING = 2000;
    private static final long MAX_WAIT_SECONDS = 30;

    private final MemoryBudget budget;
    private final MemoryKind kind;
    private final long limitBytes;
    private final Deque<Lease> waiting = new ArrayDeque<>();
    private long leasedBytes;

    /** A queue for that percentage of the kind's share. */
    public MemoryQueue(MemoryBudget budget, MemoryKind kind, int percentOfShare) {
        this.budget = budget;
        this.kind = kind;
        this.limitBytes = budget.shareBytes(kind) / 100 * percentOfShare;
    }

    /** Requests memory. The caller must close the lease, whether or not it was granted. */
    public Lease request(long bytes) {
        Lease lease = new Lease(bytes);
        if (enqueue(lease)) {
            grant();
            lease.granted.completeOnTimeout(false, MAX_WAIT_SECONDS, TimeUnit.SECONDS);
        } else {
            lease.granted.complete(false);
        }
        return lease;
    }

    /** Takes memory only if it is free now. */
    public synchronized Optional<Lease> tryLease(long bytes) {
        if (!waiting.isEmpty() || leasedBytes + bytes > limitBytes) {
            return Optional.empty();
        }
        Lease lease = new Lease(bytes);
        lease.count(bytes);
        lease.granted.complete(true);
        return Optional.of(lease);
    }

    private synchronized boolean enqueue(Lease lease) {
        return waiting.size() < MAX_WAITING && waiting.add(lease);
    }

    private void grant() {
        takeThoseThatFit().forEach(lease -> lease.granted.complete(true));
    }

    private synchronized List<Lease> takeThoseThatFit() {
        List<Lease> fitting = new ArrayList<>();
        while (!waiting.isEmpty()
                && (leasedBytes == 0
                        || leasedBytes + waiting.element().wantedBytes <= limitBytes)) {
            Lease next = waiting.remove();
            next.count(next.wantedBytes);
            fitting.add(next);
        }
        return fitting;
    }

    /** Memory that is held or waited for. */
    public final class Lease implements AutoCloseable {
        private final CompletableFuture<Boolean> granted = new CompletableFuture<>();
        private final long wantedBytes;
        private long heldBytes;

        private Lease(long wantedBytes) {
            this.wantedBytes = wantedBytes;
        }

        /** Fails with REQUEST_TIMED_OUT if the wait is too long or too many requests wait. */
        public CompletableFuture<Void> granted() {
            return granted.thenAccept(inTime -> {
                if (!inTime) {
                    throw new MlogException(
                            ErrorCode.REQUEST_TIMED_OUT,
                            "other requests are using the %d bytes of memory for %s over HTTP: retry, or raise MLOG_HEAP"
                                    .formatted(limitBytes, kind.description()));
                }
            });
        }

        /** Corrects a granted lease to the memory that is really in use. Never waits. */
        public void resize(long bytes) {
            synchronized (MemoryQueue.this) {
                count(bytes);
            }
            grant();
        }

        /**
         * Raises a granted lease to at least this size, which delays later requests. Never waits.
         */
        public void grow(long bytes) {
            synchronized (MemoryQueue.this) {
                count(Math.max(heldBytes, bytes));
            }
        }

        private void count(long bytes) {
            leasedBytes += bytes - heldBytes;
            budget.add(kind, bytes - heldBytes);
            heldBytes = bytes;
        }

        /** Releases the memory, or stops waiting for it. Idempotent. */
        @Override
        public void close() {
            synchronized (MemoryQueue.this) {
                waiting.remove(this);
                count(0);
            }
            granted.complete(false);
            grant();
        }
    }
}
