package io.mlog.services;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory that clients can make one broker hold, and how much of it each {@link MemoryKind}
 * uses. Any thread.
 *
 * <p>The budget only counts. The owner of a state reports it with {@link #add}, which never fails,
 * because replication, replay and failover must not be rejected. A leader compares with {@link
 * #admissionBytes} before it accepts new state from a client.
 */
public final class MemoryBudget {
    /** The rest of the heap is for the broker itself and for the garbage collector. */
    private static final int PERCENT_OF_HEAP = 60;

    private final long totalBytes;
    private final Map<MemoryKind, AtomicLong> usedBytes = new EnumMap<>(MemoryKind.class);
    private volatile long smallestInClusterBytes;

    public MemoryBudget(long totalBytes) {
        if (totalBytes <= 0) {
            throw new IllegalArgumentException(
                    "the memory budget is " + totalBytes + " bytes; it must be positive");
        }
        this.totalBytes = totalBytes;
        this.smallestInClusterBytes = totalBytes;
        for (MemoryKind kind : MemoryKind.values()) {
            usedBytes.put(kind, new AtomicLong());
        }
    }

    /** The size of the budget of a broker with that heap. */
    public static long forHeap(long heapBytes) {
        return heapBytes / 100 * PERCENT_OF_HEAP;
    }

    public long totalBytes() {
        return totalBytes;
    }

    /** How much of that kind this broker has room for. */
    public long shareBytes(MemoryKind kind) {
        return kind.shareOf(totalBytes);
    }

    /**
     * How much of that kind every broker of the cluster has room for. State that is replicated, or
     * that moves in a failover, is admitted against this limit.
     */
    public long admissionBytes(MemoryKind kind) {
        return kind.shareOf(smallestInClusterBytes);
    }

    /** Sets the smallest budget of all registered brokers. */
    public void smallestInCluster(long budgetBytes) {
        smallestInClusterBytes = Math.min(totalBytes, budgetBytes);
    }

    /** Counts memory that was taken or, if {@code bytes} is negative, released. */
    public void add(MemoryKind kind, long bytes) {
        Objects.requireNonNull(usedBytes.get(kind)).addAndGet(bytes);
    }

    public long usedBytes(MemoryKind kind) {
        return Objects.requireNonNull(usedBytes.get(kind)).get();
    }

    /**
     * The error message for rejected state: it names the limit and the setting.
     *
     * @param what such as {@code the new group 'orders'}
     * @param limitBytes the limit that was reached: {@link #admissionBytes} or a part of it
     */
    public static String rejection(MemoryKind kind, String what, long limitBytes) {
        return "%s is rejected because the memory limit of %d bytes for %s is reached: %s on every broker"
                .formatted(what, limitBytes, kind.description(), kind.remedy());
    }
}
