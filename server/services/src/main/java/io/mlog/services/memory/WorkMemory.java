package io.mlog.services.memory;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.records.Room;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * The memory of one piece of short-lived work, drawn from {@link MemoryKind#WORK}. Used by one
 * thread at a time; close it when the work ends. It must not be held while waiting for a client or
 * for an event loop.
 *
 * <p>Work that does not fit into the share waits until it is the only such work, and may then use
 * the part of the heap that is free. That work never waits for work within the share, so the two
 * cannot deadlock.
 */
public final class WorkMemory implements Room, AutoCloseable {
    /** Every thread may use this much without asking, so ordinary work touches no shared state. */
    private static final long FREE_BYTES = 2 << 20;

    private static final long MAX_LOAN_WAIT_MS = 2_000;
    private static final long CHECK_MS = 5;

    private final MemoryBudget budget;
    private final long waitMs;
    private long takenBytes;
    private long countedBytes;
    private boolean loansAreLate;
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
            // This wait is short and may end in vain, because a borrower may need this thread to
            // evict.
            loansAreLate =
                    loansAreLate
                            || !await(
                                    Math.min(waitMs, MAX_LOAN_WAIT_MS),
                                    () -> !budget.recallLoans());
            if (!await(
                    waitMs, () -> needed > budget.largestWorkBytes() || budget.hasRoomForWork())) {
                throw busy();
            }
        }
    }

    private static boolean await(long limitMs, BooleanSupplier condition) {
        for (long waitedMs = 0; !condition.getAsBoolean(); waitedMs += CHECK_MS) {
            if (waitedMs >= limitMs || Thread.currentThread().isInterrupted()) {
                return false;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(CHECK_MS));
        }
        return true;
    }

    @Override
    public void takeOffHeap(long bytes, long heldBytes) {
        BufferMemory buffers = budget.buffers();
        if (heldBytes + bytes > buffers.largestBytes()
                || !await(waitMs, () -> buffers.tryReserve(bytes))) {
            throw buffers.shortage("decompressing the batch", heldBytes + bytes);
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
            throw busy();
        }
    }

    private MlogException busy() {
        return new MlogException(
                ErrorCode.REQUEST_TIMED_OUT,
                "other requests are using the %d bytes of memory for %s: retry, or raise MLOG_HEAP"
                        .formatted(
                                budget.shareBytes(MemoryKind.WORK), MemoryKind.WORK.description()));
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
