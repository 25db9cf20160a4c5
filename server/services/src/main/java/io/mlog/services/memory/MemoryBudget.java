package io.mlog.services.memory;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/**
 * The memory that clients can make one broker hold, and how much of it each {@link MemoryKind}
 * uses. Any thread.
 *
 * <p>The budget only counts. The owner of a state reports it with {@link #add}, which never fails,
 * because replication, replay and failover must not be rejected. A leader compares with {@link
 * #admissionBytes} before it accepts new state from a client.
 *
 * <p>A kind that can evict may also borrow: see {@link #limitBytes} and {@link #onShortage}. Only
 * half of the unused memory is lent, so a lender can grow at once while the borrowers evict.
 */
public final class MemoryBudget {
    /** The rest of the heap is for the broker itself and for the garbage collector. */
    private static final int PERCENT_OF_HEAP = 60;

    /**
     * Loans are checked whenever a kind has grown by 256 KiB, which keeps the check off the hot
     * path.
     */
    private static final int CHECK_SHIFT = 18;

    /** A borrower can always get a tenth of the lendable memory, and never more than half. */
    private static final int SMALLEST_PART = 10;

    private static final MemoryKind[] KINDS = MemoryKind.values();

    private final long totalBytes;
    private final BufferMemory buffers;
    private final Executor evictions;
    private final Map<MemoryKind, List<Runnable>> borrowers = new ConcurrentHashMap<>();
    private final Map<MemoryKind, List<DoubleSupplier>> states = new ConcurrentHashMap<>();
    private final Map<MemoryKind, AtomicLong> usedBytes = new EnumMap<>(MemoryKind.class);
    private final Map<MemoryKind, LongSupplier> measured = new ConcurrentHashMap<>();
    private final Semaphore oversizedWork = new Semaphore(1, true);
    private volatile long smallestInClusterBytes;

    /** A budget without a thread: borrowers evict on the thread that needs the memory. */
    public MemoryBudget(long totalBytes) {
        this(totalBytes, BufferMemory.MAX_BYTES, Runnable::run);
    }

    /** {@code evictions} calls the borrowers. It may drop a task while another one waits. */
    public MemoryBudget(long totalBytes, long offHeapBytes, Executor evictions) {
        if (totalBytes <= 0) {
            throw new IllegalArgumentException(
                    "the memory budget is " + totalBytes + " bytes; it must be positive");
        }
        this.totalBytes = totalBytes;
        this.smallestInClusterBytes = totalBytes;
        for (MemoryKind kind : MemoryKind.values()) {
            usedBytes.put(kind, new AtomicLong());
        }
        this.evictions = evictions;
        this.buffers = new BufferMemory(this, offHeapBytes);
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

    /** The memory outside the heap. */
    public BufferMemory buffers() {
        return buffers;
    }

    /** How much of that kind this broker always has room for. */
    public long shareBytes(MemoryKind kind) {
        long share = kind.shareOf(totalBytes);
        return kind.isOffHeap() ? Math.min(share, buffers.maxShareBytes()) : share;
    }

    /** The kind's share and what it may borrow now. Takes no lock. */
    public long limitBytes(MemoryKind kind) {
        if (!borrowers.containsKey(kind)) {
            return shareBytes(kind);
        }
        long lendable = lendableBytes();
        long left = lendable - borrowedBytes() + excessBytes(kind);
        return shareBytes(kind) + Math.max(lendable / SMALLEST_PART, Math.min(left, lendable / 2));
    }

    private long lendableBytes() {
        long unused = -excessBytes(MemoryKind.WORK);
        for (MemoryKind kind : KINDS) {
            unused += kind.lends() ? shareBytes(kind) - usedBytes(kind) : 0;
        }
        return Math.max(0, unused / 2);
    }

    private long borrowedBytes() {
        long bytes = 0;
        for (MemoryKind kind : borrowers.keySet()) {
            bytes += excessBytes(kind);
        }
        return bytes;
    }

    private long excessBytes(MemoryKind kind) {
        return Math.max(0, usedBytes(kind) - shareBytes(kind));
    }

    /** Whether the kind has to evict. */
    public boolean exceedsLimit(MemoryKind kind) {
        return excessBytes(kind) > 0 && usedBytes(kind) > limitBytes(kind);
    }

    /**
     * Lets the kind borrow. {@code evict} is called when the kind exceeds its limit, and must evict
     * or schedule an eviction.
     */
    public void onShortage(MemoryKind kind, Runnable evict) {
        if (kind.lends() || kind.isOffHeap() || kind == MemoryKind.WORK) {
            throw new IllegalArgumentException(kind + " cannot borrow");
        }
        borrowers.computeIfAbsent(kind, _ -> new CopyOnWriteArrayList<>()).add(evict);
    }

    /** Asks the borrowers that exceed their limits to evict, and returns whether there are any. */
    boolean recallLoans() {
        for (MemoryKind kind : borrowers.keySet()) {
            if (exceedsLimit(kind)) {
                evictions.execute(this::evict);
                return true;
            }
        }
        return false;
    }

    private void evict() {
        for (MemoryKind kind : KINDS) {
            if (exceedsLimit(kind)) {
                borrowers.getOrDefault(kind, List.of()).forEach(Runnable::run);
            }
        }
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
        long after = Objects.requireNonNull(usedBytes.get(kind)).addAndGet(bytes);
        if (after >> CHECK_SHIFT > (after - bytes) >> CHECK_SHIFT
                && (kind.lends() || after > shareBytes(kind))) {
            recallLoans();
        }
    }

    /**
     * Counts the bytes only if they fit into the kind's {@link #limitBytes}, and returns whether
     * they did.
     */
    public boolean tryAdd(MemoryKind kind, long bytes) {
        Objects.requireNonNull(usedBytes.get(kind)).addAndGet(bytes);
        if (exceedsLimit(kind)) {
            add(kind, -bytes);
            return false;
        }
        if (excessBytes(kind) > 0) {
            recallLoans();
        }
        return true;
    }

    /** Counts the bytes only if they fit into the kind's share, and returns whether they did. */
    public boolean addWithinShare(MemoryKind kind, long bytes) {
        if (Objects.requireNonNull(usedBytes.get(kind)).addAndGet(bytes) <= shareBytes(kind)) {
            return true;
        }
        add(kind, -bytes);
        return false;
    }

    /**
     * Adds a part of a kind's long-lived state that has a limit of its own; 1 means at that limit.
     */
    public void measureState(MemoryKind kind, DoubleSupplier fullness) {
        states.computeIfAbsent(kind, _ -> new CopyOnWriteArrayList<>()).add(fullness);
    }

    /** The fullest part that was passed to {@link #measureState}. */
    public double stateFullness(MemoryKind kind) {
        return states.getOrDefault(kind, List.of()).stream()
                .mapToDouble(DoubleSupplier::getAsDouble)
                .max()
                .orElse(0);
    }

    /**
     * For an owner that keeps its own count and does not call {@link #add}. The supplier must take
     * no lock.
     */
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
        return Math.min(totalBytes, freeForWorkBytes());
    }

    /** Whether all work together, including the leases of HTTP requests, fits into the heap. */
    boolean hasRoomForWork() {
        return excessBytes(MemoryKind.WORK) <= freeForWorkBytes();
    }

    private long freeForWorkBytes() {
        long free = totalBytes + totalBytes / 5;
        for (MemoryKind kind : MemoryKind.values()) {
            free -= kind.lends() ? usedBytes(kind) : 0;
        }
        // A mirror can fill the index of the registry beyond its share, and the index cannot be
        // evicted.
        return stateFullness(MemoryKind.SCHEMAS) > 1
                ? free - excessBytes(MemoryKind.SCHEMAS)
                : free;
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
