package io.mlog.services.memory;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;

/**
 * Divides the memory outside the heap. Requests, responses and replica fetches each have a share.
 * Whatever exceeds a share comes from one common reserve, so that a large request and a large
 * response take turns if both do not fit. Any thread; the monitor guards the reserve.
 */
public final class BufferMemory {
    /** What a container of 512 MiB leaves. A broker with less memory still uses this much. */
    public static final long MIN_BYTES = 96L << 20;

    /** With this much, every share has its largest size. */
    public static final long MAX_BYTES = 2L << 30;

    /** Unlike the other limits, these fall when the heap grows. */
    public static final String REMEDY = "give the broker more memory beyond its heap (MLOG_HEAP)";

    private static final long MAX_RESERVE_BYTES = 448L << 20;
    private static final long LARGE_USE_BYTES = 8 << 20;

    private final MemoryBudget budget;
    private final long totalBytes;
    private long reservedBytes;
    private volatile Runnable beforeLargeUse = () -> {};

    BufferMemory(MemoryBudget budget, long availableBytes) {
        this.budget = budget;
        this.totalBytes = Math.clamp(availableBytes, MIN_BYTES, MAX_BYTES);
    }

    /** Sets what runs before several megabytes are allocated at once. It must be brief. */
    public void beforeLargeUse(Runnable action) {
        beforeLargeUse = action;
    }

    /** The shares and the reserve together. */
    public long totalBytes() {
        return totalBytes;
    }

    /** The upper bound of the share for requests, and of that for responses. */
    long maxShareBytes() {
        return totalBytes / 8;
    }

    /** The share for the responses of other brokers, in each lane. */
    public long peerShareBytes() {
        return totalBytes / 16;
    }

    /** The size of the reserve, and therefore of the largest request or response. */
    public int largestBytes() {
        return (int) Math.min(totalBytes / 3 * 2, MAX_RESERVE_BYTES);
    }

    /** Takes memory from the reserve if it is free now. */
    public synchronized boolean tryReserve(long bytes) {
        boolean fits = bytes <= freeBytes();
        if (fits) {
            announce(reservedBytes % LARGE_USE_BYTES + bytes);
            reservedBytes += bytes;
        }
        return fits;
    }

    /** Returns what {@link #tryReserve} has taken. */
    public synchronized void release(long bytes) {
        reservedBytes -= bytes;
    }

    /** Counts bytes as {@link MemoryKind#RESPONSE_BUFFERS} if the share or the reserve has room. */
    public boolean tryAddResponse(long bytes) {
        budget.add(MemoryKind.RESPONSE_BUFFERS, bytes);
        if (responseExcessBytes() > 0 && isExhausted()) {
            budget.add(MemoryKind.RESPONSE_BUFFERS, -bytes);
            return false;
        }
        announce(bytes);
        return true;
    }

    /** The same question for a caller that counts the bytes itself. */
    public synchronized boolean hasRoomForResponse(long bytes) {
        boolean fits = responseExcessBytes() + bytes <= largestBytes() - reservedBytes;
        if (fits) {
            announce(bytes);
        }
        return fits;
    }

    /** Whether responses have taken more than the reserve. */
    public synchronized boolean isExhausted() {
        return freeBytes() < 0;
    }

    /** The error for something that needs this much in total, and did not get it. */
    public MlogException shortage(String what, long bytes) {
        return bytes > largestBytes()
                ? new MlogException(
                        ErrorCode.MESSAGE_TOO_LARGE,
                        "%s needs more than the limit of %d bytes outside the heap: %s"
                                .formatted(what, largestBytes(), REMEDY))
                : new MlogException(
                        ErrorCode.REQUEST_TIMED_OUT,
                        "other requests are using the memory that %s needs: retry, or %s"
                                .formatted(what, REMEDY));
    }

    private void announce(long bytes) {
        if (bytes >= LARGE_USE_BYTES) {
            beforeLargeUse.run();
        }
    }

    private long freeBytes() {
        return largestBytes() - reservedBytes - Math.max(0, responseExcessBytes());
    }

    private long responseExcessBytes() {
        return budget.addedBytes(MemoryKind.RESPONSE_BUFFERS)
                - budget.shareBytes(MemoryKind.RESPONSE_BUFFERS);
    }
}
