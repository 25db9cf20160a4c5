package io.mlog.services.memory;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Principals;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A part of one {@link MemoryKind}'s share, granted in the order of the requests. A request that
 * exceeds the whole part is granted when no other memory is leased. An owner gets at most half of
 * the part, or a single larger lease; others pass its requests while it is at that limit.
 * Authenticated users keep the other half even during a larger lease. Any thread; guarded by its
 * monitor.
 */
public final class MemoryQueue {
    private static final int MAX_WAITING = 2000;
    private static final long MAX_WAIT_SECONDS = 30;

    private final MemoryBudget budget;
    private final MemoryKind kind;
    private final long limitBytes;
    private final int maxWaiting;

    /** Those that hold memory or wait for it. */
    private final Map<Object, Owner> owners = new HashMap<>();

    private long leasedBytes;
    private int waitingCount;
    private long requestCount;
    private boolean granting;

    private static final class Owner {
        final Set<Lease> waiting = new LinkedHashSet<>();
        long leasedBytes;
    }

    /** A queue for that percentage of the kind's share. */
    public MemoryQueue(MemoryBudget budget, MemoryKind kind, int percentOfShare) {
        this(budget, kind, percentOfShare, MAX_WAITING);
    }

    /** The same with another limit on waiting requests, of which an owner may have half. */
    public MemoryQueue(MemoryBudget budget, MemoryKind kind, int percentOfShare, int maxWaiting) {
        this.budget = budget;
        this.kind = kind;
        this.limitBytes = budget.shareBytes(kind) / 100 * percentOfShare;
        this.maxWaiting = maxWaiting;
    }

    /** Requests memory. The caller must close the lease, whether or not it was granted. */
    public Lease request(long bytes) {
        return request(new Object(), bytes);
    }

    /** The same within the limit of an owner, such as a principal or an IP address. */
    public Lease request(Object owner, long bytes) {
        Lease lease = new Lease(owner, bytes);
        if (enqueue(lease)) {
            grant();
            lease.granted.completeOnTimeout(false, MAX_WAIT_SECONDS, TimeUnit.SECONDS);
        } else {
            lease.granted.complete(false);
        }
        return lease;
    }

    /** Whether a request is waiting for memory. */
    public synchronized boolean hasWaiting() {
        return waitingCount > 0;
    }

    private synchronized boolean enqueue(Lease lease) {
        if (waitingCount >= maxWaiting || lease.owner().waiting.size() >= maxWaiting / 2) {
            return false;
        }
        lease.position = requestCount++;
        waitingCount++;
        return lease.owner().waiting.add(lease);
    }

    /**
     * One thread grants at a time, in a loop: a lease that is closed as soon as it is granted would
     * otherwise recurse through all waiting requests.
     */
    private void grant() {
        synchronized (this) {
            if (granting) {
                return;
            }
            granting = true;
        }
        for (Optional<Lease> next = takeNext(); next.isPresent(); next = takeNext()) {
            next.get().granted.complete(true);
        }
    }

    private synchronized Optional<Lease> takeNext() {
        Optional<Lease> next =
                waitingCount == 0
                        ? Optional.empty()
                        : owners.values().stream()
                                .flatMap(owner -> firstWithinLimit(owner).stream())
                                .min(Comparator.comparingLong(lease -> lease.position))
                                .filter(lease ->
                                        lease.fits(leasedBytes, limitBytes)
                                                || fitsBesideLargest(lease));
        next.ifPresent(lease -> {
            lease.stopWaiting();
            lease.count(lease.wantedBytes);
        });
        granting = next.isPresent();
        return next;
    }

    private boolean fitsBesideLargest(Lease lease) {
        long largest =
                owners.values().stream().mapToLong(owner -> owner.leasedBytes).max().orElse(0);
        return lease.ownerKey instanceof String principal
                && Principals.isWellFormed(principal)
                && UserParts.isUser(principal)
                && leasedBytes - largest + lease.wantedBytes <= limitBytes / 2;
    }

    private Optional<Lease> firstWithinLimit(Owner owner) {
        return owner.waiting.stream()
                .findFirst()
                .filter(lease -> lease.fits(owner.leasedBytes, limitBytes / 2));
    }

    /** Memory that is held or waited for. */
    public final class Lease implements AutoCloseable {
        private final CompletableFuture<Boolean> granted = new CompletableFuture<>();
        private final long wantedBytes;
        private final Object ownerKey;
        private long position;
        private long heldBytes;

        private Lease(Object ownerKey, long wantedBytes) {
            this.ownerKey = ownerKey;
            this.wantedBytes = wantedBytes;
        }

        private Owner owner() {
            return owners.computeIfAbsent(ownerKey, _ -> new Owner());
        }

        private boolean fits(long usedBytes, long maxBytes) {
            return usedBytes == 0 || usedBytes + wantedBytes <= maxBytes;
        }

        private void stopWaiting() {
            if (owner().waiting.remove(this)) {
                waitingCount--;
            }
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
            Owner owner = owner();
            owner.leasedBytes += bytes - heldBytes;
            heldBytes = bytes;
            if (owner.leasedBytes == 0 && owner.waiting.isEmpty()) {
                owners.remove(ownerKey);
            }
        }

        /** Releases the memory, or stops waiting for it. Idempotent. */
        @Override
        public void close() {
            synchronized (MemoryQueue.this) {
                stopWaiting();
                count(0);
            }
            granted.complete(false);
            grant();
        }
    }
}
