package io.mlog.services;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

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
    private final Map<MemoryKind, LongSupplier> measured = new ConcurrentHashMap<>();
    private final Semaphore oversizedWork = new Semaphore(1, true);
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

    /** The budget of a broker that has this JVM to itself. */
    public static MemoryBudget ofWholeHeap() {
        return new MemoryBudget(forHeap(Runtime.getRuntime().maxMemory()));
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

    /** Counts the bytes only if they fit into the kind's share, and returns whether they did. */
    public boolean addWithinShare(MemoryKind kind, long bytes) {
        if (Objects.requireNonNull(usedBytes.get(kind)).addAndGet(bytes) <= shareBytes(kind)) {
            return true;
        }
        add(kind, -bytes);
        return false;
    }

    /** For an owner that keeps its own count and does not call {@link #add}. */
    public void measure(MemoryKind kind, LongSupplier bytes) {
        measured.put(kind, bytes);
    }

    public long usedBytes(MemoryKind kind) {
        LongSupplier owner = measured.get(kind);
        return addedBytes(kind) + (owner == null ? 0 : owner.getAsLong());
    }

    /** The part of {@link #usedBytes} that was counted with {@link #add}. */
    public long addedBytes(MemoryKind kind) {
        return Objects.requireNonNull(usedBytes.get(kind)).get();
    }

    /** Whether the kind uses more than that fraction of its share. */
    public boolean isAbove(MemoryKind kind, double fraction) {
        return usedBytes(kind) > fraction * shareBytes(kind);
    }

    /**
     * The most that one piece of work may take: what long-lived state leaves of the budget, and a
     * part of the collector's reserve.
     */
    long largestWorkBytes() {
        long free = totalBytes + totalBytes / 5;
        for (MemoryKind kind : MemoryKind.values()) {
            free -= kind.isLongLived() ? usedBytes(kind) : 0;
        }
        return Math.min(totalBytes, free);
    }

    /** Held by the one piece of work that exceeds the share. */
    Semaphore oversizedWork() {
        return oversizedWork;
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
