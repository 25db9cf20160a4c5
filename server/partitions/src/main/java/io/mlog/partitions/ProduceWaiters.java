package io.mlog.partitions;

import io.mlog.core.replication.WaitingProduces;
import io.mlog.model.ErrorCode;
import io.mlog.services.runtime.Timer;
import org.jspecify.annotations.Nullable;

/**
 * The produce requests that wait for a leader's high watermark, and the timer for their timeouts. A
 * second instance holds the DeleteRecords requests, which wait for the low watermark in the same
 * way. Requests are completed after the partition's lock is released. Guarded by that lock.
 */
final class ProduceWaiters {
    /** The maximum number of waiting requests for one partition. */
    static final int LIMIT = 100_000;

    private final WaitingProduces<CommitWaiter> waiting = new WaitingProduces<>(LIMIT);
    private final ReplicaState replica;
    private final Timer timer;
    private final Runnable expiry;
    private long expiryMs = Long.MAX_VALUE;
    private Timer.@Nullable Cancellable expiryTimer;

    /** The timer runs {@code expiry}, which must call {@link #expire} under the lock. */
    ProduceWaiters(ReplicaState replica, Runnable expiry) {
        this.replica = replica;
        this.timer = replica.context().timer();
        this.expiry = expiry;
    }

    boolean full() {
        return waiting.full();
    }

    /**
     * Lets a request wait until everything below {@code endOffset} is committed, for {@code
     * timeoutMs} at most. Changes of the system clock have no effect.
     */
    void add(long endOffset, long timeoutMs, CommitWaiter request) {
        long deadlineMs = timer.nowMs() + timeoutMs;
        waiting.park(endOffset, deadlineMs, request);
        if (deadlineMs < expiryMs) {
            scheduleExpiry(deadlineMs);
        }
    }

    /** Completes the requests whose records are all below {@code highWatermark}. */
    void release(long highWatermark) {
        for (CommitWaiter committed : waiting.release(highWatermark)) {
            replica.defer(committed::committed);
        }
    }

    /** Fails the requests that have timed out, and counts each error. */
    void expire(ErrorCode error, String message) {
        expiryMs = Long.MAX_VALUE;
        for (CommitWaiter expired : waiting.expire(timer.nowMs())) {
            replica.countRejection(error, message);
            replica.defer(() -> expired.failed(error, message));
        }
        waiting.nextDeadlineMs().ifPresent(this::scheduleExpiry);
    }

    /**
     * Fails all requests and cancels the timer, which would otherwise fire when this broker no
     * longer leads.
     */
    void failAll(ErrorCode error, String message) {
        if (expiryTimer != null) {
            expiryTimer.cancel();
        }
        expiryMs = Long.MAX_VALUE;
        for (CommitWaiter each : waiting.drain()) {
            replica.defer(() -> each.failed(error, message));
        }
    }

    private void scheduleExpiry(long deadlineMs) {
        if (expiryTimer != null) {
            expiryTimer.cancel();
        }
        expiryMs = deadlineMs;
        expiryTimer = timer.after(Math.max(1, deadlineMs - timer.nowMs()), expiry);
    }
}
