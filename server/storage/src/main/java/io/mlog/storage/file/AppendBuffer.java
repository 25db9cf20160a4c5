package io.mlog.storage.file;

import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Holds the latest small appends of all logs in a ring of pages. The journal, followers and
 * consumers read them from here. A new append overwrites the oldest ones, unless a {@link
 * BufferedFile} has not written those to disk yet. In that case the ring grows, or rejects the
 * append.
 *
 * <p>An <i>address</i> is a position in the sequence of all bytes that the ring has ever used or
 * skipped. Thread-safe. A reader takes no lock, but checks afterwards that its bytes were not
 * overwritten.
 */
public final class AppendBuffer {
    /** Stands for no address. */
    static final long NONE = -1;

    /** For larger appends, a system call costs less than the additional copies. */
    private static final int MAX_APPEND_BYTES = 16 << 10;

    // An append begins with the address of its file's previous append, its position and its size.
    private static final int POSITION = Long.BYTES;
    private static final int SIZE = POSITION + Integer.BYTES;
    private static final int HEADER_BYTES = SIZE + Integer.BYTES;

    /** The memory budget from which the pages are allocated. No method blocks. */
    public interface Memory {
        /** For a broker without a budget. */
        Memory UNLIMITED =
                new Memory() {
                    @Override
                    public boolean take(int bytes) {
                        return true;
                    }

                    @Override
                    public void release(int bytes) {}

                    @Override
                    public boolean isShort() {
                        return false;
                    }
                };

        /** Reserves the bytes if they fit into the budget, and returns whether they did. */
        boolean take(int bytes);

        void release(int bytes);

        /** Whether other users of the budget need some of the reserved memory. */
        boolean isShort();
    }

    private final int pageShift;
    private final int pageBytes;
    private final @Nullable ByteBuffer[] pages;

    /** The ring keeps this many pages for readers, even when all appends are on disk. */
    private final int minPages;

    private final Memory memory;
    private final Runnable wakeUp;

    /** Each file with unwritten appends, and the address of the first one. Oldest first. */
    private final Map<BufferedFile, Long> unwritten = new LinkedHashMap<>();

    /** The address of the oldest page. Written under the monitor. */
    private volatile long start;

    private volatile boolean defersWrites;

    // Guarded by this.
    private long end;
    private int pageCount;
    private boolean lacksMemory;
    private boolean writerIsAwake;

    /**
     * Creates a buffer that holds no memory yet, and defers no writes.
     *
     * @param pageBytes rounded down to a power of two, like the number of pages
     * @param wakeUp called when {@link #oldestFiles} should be written; must not block
     */
    public AppendBuffer(int pageBytes, int maxPages, Memory memory, Runnable wakeUp) {
        this.pageBytes = Integer.highestOneBit(pageBytes);
        this.pageShift = Integer.numberOfTrailingZeros(this.pageBytes);
        this.pages = new ByteBuffer[Integer.highestOneBit(Math.max(2, maxPages))];
        this.minPages = Math.max(2, pages.length / 16);
        this.memory = memory;
        this.wakeUp = wakeUp;
    }

    public long maxBytes() {
        return (long) pages.length << pageShift;
    }

    // ---- files

    /**
     * Copies {@code source} into the ring, from index {@code from} to its limit.
     *
     * @param position the position of the bytes in their file
     * @param previous the address of the append that ends at that position, or {@link #NONE}
     * @param first the file, if this is its first append that is not written to disk
     * @return the address, or {@link #NONE} if the append does not fit
     */
    long add(
            ByteBuffer source,
            int from,
            int position,
            long previous,
            @Nullable BufferedFile first) {
        int size = source.limit() - from;
        if (size > Math.min(MAX_APPEND_BYTES, pageBytes - HEADER_BYTES)) {
            return NONE;
        }
        synchronized (this) {
            long pagesEnd = start + ((long) pageCount << pageShift);
            if (end + HEADER_BYTES + size > pagesEnd) {
                if (!addPage(pagesEnd)) {
                    return NONE;
                }
                end = pagesEnd;
            }
            long address = end;
            int at = (int) address & (pageBytes - 1);
            ByteBuffer page = Objects.requireNonNull(pages[slot(address)]);
            page.putLong(at, previous).putInt(at + POSITION, position).putInt(at + SIZE, size);
            page.put(at + HEADER_BYTES, source, from, size);
            end = address + HEADER_BYTES + size;
            if (first != null) {
                unwritten.put(first, address);
                if (!writerIsAwake) {
                    writerIsAwake = true;
                    wakeUp.run();
                }
            }
            return address;
        }
    }

    private boolean addPage(long address) {
        ByteBuffer page = pageCount < minPages || lacksMemory ? null : removeOldestPage();
        if (page == null && pageCount < pages.length) {
            lacksMemory = !memory.take(pageBytes);
            page = lacksMemory ? removeOldestPage() : ByteBuffer.allocate(pageBytes);
        }
        if (page == null) {
            return false;
        }
        pages[slot(address)] = page;
        pageCount++;
        if (isNearlyFull()) {
            wakeUp.run();
        }
        return true;
    }

    /** Returns null if the ring is empty, or if the oldest page has unwritten appends. */
    private @Nullable ByteBuffer removeOldestPage() {
        long next = start + pageBytes;
        if (pageCount == 0 || firstUnwritten() < next) {
            return null;
        }
        ByteBuffer page = pages[slot(start)];
        pages[slot(start)] = null;
        pageCount--;
        start = next;
        end = Math.max(end, next);
        VarHandle.storeStoreFence(); // Readers see the new start before any new bytes.
        return page;
    }

    private long firstUnwritten() {
        return unwritten.isEmpty() ? Long.MAX_VALUE : unwritten.values().iterator().next();
    }

    private int slot(long address) {
        return (int) (address >>> pageShift) & (pages.length - 1);
    }

    /**
     * Fills the remainder of {@code target} with a file's bytes, starting at {@code position}.
     *
     * @param last the address of the file's last append
     * @param maxAppends the maximum number of appends to visit
     * @return false if some bytes are not in the ring; the target's position is then unchanged
     */
    boolean read(long last, ByteBuffer target, int position, int maxAppends) {
        int missingEnd = position + target.remaining();
        long next = last;
        for (int visited = 0; visited < maxAppends && next != NONE; visited++) {
            long address = next;
            ByteBuffer page = pages[slot(address)];
            if (page == null) {
                return false;
            }
            int at = (int) address & (pageBytes - 1);
            next = page.getLong(at);
            int first = page.getInt(at + POSITION);
            int size = page.getInt(at + SIZE);
            if (!isIntact(address) || missingEnd > first + size) {
                return false;
            }
            int from = Math.max(position, first);
            if (from < missingEnd) {
                target.put(
                        target.position() + from - position,
                        page,
                        at + HEADER_BYTES + from - first,
                        missingEnd - from);
                missingEnd = from;
            }
            // Newer appends are overwritten later, so they are intact if this one is.
            if (missingEnd == position && isIntact(address)) {
                target.position(target.limit());
                return true;
            }
        }
        return false;
    }

    /** Whether the append at this address was still intact during this thread's earlier reads. */
    private boolean isIntact(long address) {
        VarHandle.acquireFence();
        return address >= start;
    }

    /** Notes that the file's appends may be overwritten. */
    synchronized void written(BufferedFile file) {
        unwritten.remove(file);
    }

    /** Whether files may leave new appends unwritten. */
    boolean defersWrites() {
        return defersWrites;
    }

    // ---- the thread that writes in the background

    public void deferWrites(boolean enabled) {
        defersWrites = enabled;
    }

    /** The files whose appends have waited longest. */
    public synchronized List<BufferedFile> oldestFiles(int limit) {
        return unwritten.keySet().stream().limit(limit).toList();
    }

    /** The number of files with unwritten appends. Any thread may call it. */
    public synchronized int unwrittenFiles() {
        return unwritten.size();
    }

    /** The number of bytes from the oldest unwritten append to the end of the ring. */
    public synchronized long unwrittenBytes() {
        return unwritten.isEmpty() ? 0 : end - firstUnwritten();
    }

    /** Whether appends would soon be rejected unless files are written. */
    public synchronized boolean isNearlyFull() {
        long capacity = (long) (lacksMemory ? pageCount : pages.length) << pageShift;
        return unwrittenBytes() > capacity / 4 * 3;
    }

    /**
     * Returns true if all appends are written. The next unwritten append then wakes the background
     * writer.
     */
    public synchronized boolean tryGoIdle() {
        writerIsAwake = !unwritten.isEmpty();
        return !writerIsAwake;
    }

    /** The address after the last append, which changes with every append. */
    public synchronized long end() {
        return end;
    }

    /**
     * Releases the pages that only readers could use, down to {@code minPages}. If memory is short,
     * it releases all such pages.
     */
    public synchronized void shrink() {
        while ((pageCount > minPages || memory.isShort()) && removeOldestPage() != null) {
            memory.release(pageBytes);
        }
        lacksMemory = false;
    }
}
