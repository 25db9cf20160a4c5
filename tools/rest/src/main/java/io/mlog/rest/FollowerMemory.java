package io.mlog.rest;

import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.memory.UserParts;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * The memory of HTTP requests that wait for records. Nothing waits for this memory, since no
 * request may end soon.
 *
 * <p>A follower resumes from its cursor, so it can be ended. Followers therefore borrow unused
 * memory, and those of the user with the most make room for workers and other users. Workers and
 * watchers cannot be ended, and have a reserve instead. Any thread; guarded by its monitor.
 */
final class FollowerMemory {
    private static final int PERCENT_OF_SHARE = 60;
    private static final int RESERVE_PERCENT_OF_SHARE = 10;

    /** Borrowed memory covers a whole stream with its thread, which was measured at about 14 KB. */
    private static final int BORROWED_FACTOR = 6;

    /** Exceeding the share of waiting requests would slow down the other protocols. */
    private static final MemoryKind BORROWED_AS = MemoryKind.FETCH_SESSIONS;

    private final MemoryBudget budget;
    private final long partBytes;
    private final long reserveBytes;
    private final UserParts workers = new UserParts();
    private final UserParts followers = new UserParts();

    /** What ends each follower, by principal and with the oldest first. */
    private final Map<String, Map<Lease, Runnable>> endings = new HashMap<>();

    private long ownBytes;
    private long borrowedBytes;

    FollowerMemory(MemoryBudget budget) {
        this.budget = budget;
        long percentBytes = budget.shareBytes(MemoryKind.WAITING_REQUESTS) / 100;
        this.partBytes = percentBytes * PERCENT_OF_SHARE;
        this.reserveBytes = percentBytes * RESERVE_PERCENT_OF_SHARE;
        budget.onShortage(BORROWED_AS, this::shrink);
    }

    /**
     * Memory that can be taken back.
     *
     * @param end makes the request end; runs under the monitor, so it must take no lock
     */
    synchronized Lease forFollower(String principal, long bytes, Runnable end) {
        long limitBytes = followerLimitBytes();
        while (followers.total() + bytes > limitBytes) {
            endOldest(followers.largerThan(principal, bytes).orElseThrow(() -> full(principal)));
        }
        Lease lease = new Lease(followers, principal, bytes);
        endings.computeIfAbsent(principal, _ -> new LinkedHashMap<>()).put(lease, end);
        report();
        return lease;
    }

    /** Memory that stays until the lease is closed. */
    synchronized Lease forWorker(String principal, long bytes) {
        long freeBytes = partBytes - workers.total();
        if (bytes > freeBytes && !workers.admits(principal, bytes, freeBytes + reserveBytes)) {
            throw full(principal);
        }
        Lease lease = new Lease(workers, principal, bytes);
        shrink();
        report();
        return lease;
    }

    private synchronized void shrink() {
        long limitBytes = followerLimitBytes();
        while (followers.total() > limitBytes) {
            endOldest(followers.largest().orElseThrow());
        }
    }

    private void endOldest(String principal) {
        Map.Entry<Lease, Runnable> oldest =
                Objects.requireNonNull(endings.get(principal)).entrySet().iterator().next();
        oldest.getValue().run();
        oldest.getKey().close();
    }

    /** Kafka's fetch sessions may borrow the other half. */
    private long followerLimitBytes() {
        long borrowable = (budget.limitBytes(BORROWED_AS) - budget.shareBytes(BORROWED_AS)) / 2;
        return guaranteedBytes() + borrowable / BORROWED_FACTOR;
    }

    private long guaranteedBytes() {
        return Math.max(reserveBytes, partBytes - workers.total());
    }

    private void report() {
        long excess = Math.max(0, followers.total() - guaranteedBytes());
        long own = workers.total() + followers.total() - excess;
        long moreOwn = own - ownBytes;
        long moreBorrowed = excess * BORROWED_FACTOR - borrowedBytes;
        ownBytes += moreOwn;
        borrowedBytes += moreBorrowed;
        budget.add(MemoryKind.WAITING_REQUESTS, moreOwn);
        budget.add(BORROWED_AS, moreBorrowed);
    }

    private static Problem full(String principal) {
        return Problem.busy(
                UserParts.rejection(
                        principal,
                        "too many HTTP clients are waiting for records on this broker: use another broker, or raise MLOG_HEAP"));
    }

    /** Memory that is held. */
    final class Lease implements AutoCloseable {
        private final UserParts parts;
        private final String principal;
        private long bytes;

        private Lease(UserParts parts, String principal, long bytes) {
            this.parts = parts;
            this.principal = principal;
            this.bytes = bytes;
            parts.add(principal, bytes);
        }

        /** Idempotent. */
        @Override
        public void close() {
            synchronized (FollowerMemory.this) {
                parts.add(principal, -bytes);
                bytes = 0;
                endings.computeIfPresent(
                        principal,
                        (_, own) -> own.remove(this) != null && own.isEmpty() ? null : own);
                report();
            }
        }
    }
}
