package io.mlog.services;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.records.Room;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The memory of one piece of short-lived work, drawn from {@link MemoryKind#WORK}. Used by one
 * thread at a time; close it when the work ends. It must not be held while waiting for a client or
 * for an event loop.
 *
 * <p>Work that does not fit into the share waits until it is the only such work, and may then use
 * the part of the heap that is free. That work never waits for other work again, so waiting cannot
 * deadlock.
 */
public final class WorkMemory implements Room, AutoCloseable {
    /** Every thread may use this much without asking, so ordinary work touches no shared state. */
    private static final long FREE_BYTES = 2 << 20;

    private static final long MAX_LOAN_WAIT_MS = 2_000;
    private static final long LOAN_CHECK_MS = 5;

    private final MemoryBudget budget;
    private final long waitMs;
    private long takenBytes;
    private long countedBytes;
    private long loanWaitMs;
    private boolean oversized;

    /**
     * @param waitMs how long {@link #take} waits for other work to end
     */
    public WorkMemory(MemoryBudget budget, long waitMs) {
        this.budget = budget;
        this.waitMs = waitMs;
    }

    /** Whether work failed only because other work held the memory. */
    public static boolean isBusy(MlogException failure) {
        return failure.code() == ErrorCode.REQUEST_TIMED_OUT;
    }

    @Override
    public void take(long bytes) {
        long needed = takenBytes + bytes;
        if (needed > FREE_BYTES && needed > countedBytes) {
            reserve(needed);
        }
        takenBytes = needed;
    }

    private void reserve(long needed) {
        long largest = budget.largestWorkBytes();
        if (needed > largest) {
            throw Room.tooLarge(needed, Math.max(0, largest));
        }
        long more = needed - countedBytes;
        if (oversized || !budget.addWithinShare(MemoryKind.WORK, more)) {
            becomeOversized();
            budget.add(MemoryKind.WORK, more);
        }
        countedBytes = needed;
        if (oversized) {
            awaitLoans();
        }
    }

    /** The wait is short and cannot fail, because a borrower may need this thread to evict. */
    private void awaitLoans() {
        while (loanWaitMs < Math.min(waitMs, MAX_LOAN_WAIT_MS) && budget.recallLoans()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(LOAN_CHECK_MS));
            loanWaitMs += LOAN_CHECK_MS;
        }
    }

    @Override
    public void takeOffHeap(long bytes, long heldBytes) {
        if (!budget.buffers().tryReserve(bytes)) {
            throw budget.buffers().shortage("decompressing the batch", heldBytes + bytes);
        }
    }

    @Override
    public void giveBackOffHeap(long bytes) {
        budget.buffers().release(bytes);
    }

    private void becomeOversized() {
        try {
            oversized =
                    oversized || budget.oversizedWork().tryAcquire(waitMs, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (!oversized) {
            throw new MlogException(
                    ErrorCode.REQUEST_TIMED_OUT,
                    "other requests are using the %d bytes of memory for %s: retry, or raise MLOG_HEAP"
                            .formatted(
                                    budget.shareBytes(MemoryKind.WORK),
                                    MemoryKind.WORK.description()));
        }
    }

    /** The bytes can be taken again by this work; other work gets them at its end. */
    @Override
    public void giveBack(long bytes) {
        takenBytes -= bytes;
    }

    @Override
    public void giveBackAll() {
        takenBytes = 0;
        if (countedBytes > 0) {
            budget.add(MemoryKind.WORK, -countedBytes);
            countedBytes = 0;
        }
        if (oversized) {
            oversized = false;
            budget.oversizedWork().release();
        }
    }

    @Override
    public void close() {
        giveBackAll();
    }
}
