package io.mlog.rest;

import io.mlog.protocol.Frame;
import io.mlog.services.http.HttpSender;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.memory.MemoryQueue;
import io.mlog.services.memory.MemoryQueue.Lease;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The parts of the broker's memory budget that the record routes use. Each is only a part of its
 * kind's share, because the requests that these routes send to the broker need the rest. The
 * methods that take work block until the memory is free or the caller has gone. A principal gets
 * half of each part, so that one that its quota slows down leaves room for others. Any thread.
 */
final class RestMemory {
    /** A request's thread, parameters and metadata. */
    private static final long REQUEST_BYTES = 8 << 10;

    private static final long FOLLOWER_BYTES = 2 << 10;
    private static final long FOLLOWED_PARTITION_BYTES = 128;
    private static final long WATCHER_BYTES = 2 << 10;

    /** Bodies that need less are parsed without waiting for large ones. */
    private static final long SMALL_WORK_BYTES = 32 << 10;

    private static final long MIN_READ_BYTES = 512 << 10;
    private static final long MAX_WAIT_MS = 30_000;
    private static final long POLL_MS = 200;

    private final MemoryBudget budget;
    private final MemoryQueue requests;
    private final FollowerMemory followers;
    private final MemoryQueue smallWrites;
    private final MemoryQueue writes;
    private final MemoryQueue reads;
    private final MemoryQueue largeReads;

    RestMemory(MemoryBudget budget) {
        this.budget = budget;
        this.requests = new MemoryQueue(budget, MemoryKind.WAITING_REQUESTS, 15);
        this.followers = new FollowerMemory(budget);
        this.smallWrites = new MemoryQueue(budget, MemoryKind.WORK, 10);
        this.writes = new MemoryQueue(budget, MemoryKind.WORK, 30);
        // The requests and followers that can wait here are already limited.
        this.reads = new MemoryQueue(budget, MemoryKind.WORK, 40, Integer.MAX_VALUE);
        this.largeReads = new MemoryQueue(budget, MemoryKind.WORK, 10);
    }

    /**
     * Runs the active part of a request, which does not include waiting for new records. Fails at
     * once if too many requests are waiting, in total or of this principal.
     */
    <T> T forRequest(HttpSender caller, Supplier<T> work) {
        return withLease(caller, requests, REQUEST_BYTES, _ -> work.get());
    }

    /** Runs work that holds the parsed records of a body. */
    <T> T forWrite(HttpSender caller, long bytes, Function<Lease, T> work) {
        checkFits(bytes);
        return withLease(caller, bytes <= SMALL_WORK_BYTES ? smallWrites : writes, bytes, work);
    }

    /** The most memory that the records of one request may need. */
    long maxWriteBytes() {
        return budget.totalBytes() / 2;
    }

    void checkFits(long writeBytes) {
        long limit = maxWriteBytes();
        if (writeBytes > limit) {
            throw Problem.tooLarge(
                    "the records need about %d bytes of memory, and the limit is %d: send fewer per request, or raise MLOG_HEAP"
                            .formatted(writeBytes, limit));
        }
    }

    /**
     * Runs work that holds fetched records of up to {@link #readFrameBytes}. It resizes the lease
     * when it knows their size.
     */
    <T> T forRead(HttpSender caller, long maxBatchBytes, Function<Lease, T> work) {
        return forRead(caller, maxBatchBytes, MIN_READ_BYTES, work);
    }

    /** The same for work that is expected to need at least {@code minBytes}. */
    <T> T forRead(HttpSender caller, long maxBatchBytes, long minBytes, Function<Lease, T> work) {
        long batchBytes = Math.max(MIN_READ_BYTES, Math.min(maxBatchBytes, readFrameBytes()) / 2);
        return withLease(caller, reads, Math.max(minBytes, batchBytes), work);
    }

    /** Runs work that holds a record of up to {@link #maxFrameBytes}, usually one at a time. */
    <T> T forLargeRead(HttpSender caller, Supplier<T> work) {
        return withLease(caller, largeReads, maxFrameBytes(), _ -> work.get());
    }

    /** Waits until other clients have read their responses or were disconnected. */
    static void awaitRoomForRecords(HttpSender client) {
        for (long waitedMs = 0; client.memoryIsScarce().getAsBoolean(); waitedMs += POLL_MS) {
            if (waitedMs >= MAX_WAIT_MS || client.finished().isDone()) {
                throw Problem.busy("too many clients are not reading their responses; try again");
            }
            pause(POLL_MS);
        }
    }

    /**
     * Spaces out retries and polls. Callers run on virtual threads, so this holds no platform
     * thread.
     */
    static void pause(long ms) {
        try {
            Thread.sleep(ms);
        } catch (InterruptedException e) {
            throw Problem.interrupted(e);
        }
    }

    /**
     * The memory of a reader that waits for new records; see {@link FollowerMemory#forFollower}.
     */
    FollowerMemory.Lease forFollower(String principal, int partitions, Runnable end) {
        return followers.forFollower(
                principal, FOLLOWER_BYTES + partitions * FOLLOWED_PARTITION_BYTES, end);
    }

    /** The memory of a worker that waits for new records. */
    FollowerMemory.Lease forWorker(String principal) {
        return followers.forWorker(principal, FOLLOWER_BYTES);
    }

    /** The same for a partition that has followers. It counts for the first of them. */
    FollowerMemory.Lease forWatcher(String principal) {
        return followers.forWorker(principal, WATCHER_BYTES);
    }

    /** The same for a membership in a share group, with its thread. */
    FollowerMemory.Lease forMembership(String principal, int partitions) {
        return followers.forWorker(
                principal, REQUEST_BYTES + partitions * FOLLOWED_PARTITION_BYTES);
    }

    /** The size of a stream's next part, such that all followers can stall without a shortage. */
    int chunkBytes(int followerCount) {
        long forAll = budget.shareBytes(MemoryKind.RESPONSE_BUFFERS) / 8;
        return Math.clamp(forAll / Math.max(1, followerCount), 4 << 10, 128 << 10);
    }

    /** The largest request or response between these routes and a broker. */
    int maxFrameBytes() {
        return Math.clamp(budget.totalBytes() / 8, 2 << 20, Frame.DEFAULT_MAX_BYTES);
    }

    /** The largest response to a fetch that shares its connection and runs beside others. */
    int readFrameBytes() {
        return Math.max(2 << 20, maxFrameBytes() / 8);
    }

    private static <T> T withLease(
            HttpSender caller, MemoryQueue queue, long bytes, Function<Lease, T> work) {
        try (Lease lease = queue.request(caller.principal(), bytes)) {
            Problem.await(lease.granted(), caller);
            return work.apply(lease);
        }
    }
}
