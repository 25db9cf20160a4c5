package io.mlog.tiering.read;

import io.mlog.model.TopicIdPartition;
import io.mlog.records.AbortedTransaction;
import io.mlog.services.runtime.Timer;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.remote.Footer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The chunks on the local disk, by partition and offset. A committed offset has the same bytes in
 * every object, so a chunk stays valid when its object is merged.
 *
 * <p>Space is reserved before a download, and counted in memory. Guarded by its monitor, under
 * which no file is touched.
 */
public final class ChunkCache {
    private static final Logger LOG = LoggerFactory.getLogger(ChunkCache.class);

    /** A chunk is not evicted this long after its download, unless a reader has begun it. */
    private static final long UNREAD_MS = 10_000;

    /**
     * Nor this long after a read that did not reach its end. Many readers would otherwise evict
     * each other's chunks.
     */
    private static final long BEGUN_MS = 2000;

    /** A rejected chunk keeps its turn this long after it was last requested. */
    private static final long TURN_MS = 2000;

    /** A file is still in the page cache this long after it was written. */
    private static final long FRESH_MS = 2000;

    /** A chunk that has been evictable for this long gives up its file descriptor. */
    private static final long IDLE_MS = 10_000;

    private static final int ABORTED_BYTES = 48;

    private final Disk disk;
    private final LongSupplier mostHeapBytes;
    private final Timer timer;
    private final Map<TopicIdPartition, TreeMap<Long, Entry>> byOffset = new HashMap<>();
    private final Set<Entry> leastRecentFirst = new LinkedHashSet<>();
    private final Set<Entry> withDescriptor = new LinkedHashSet<>();

    /** Every entry that is pinned or kept, and others until {@link #hasRoom} needs their space. */
    private final Set<Entry> maybeInUse = new LinkedHashSet<>();

    private long maybeInUseBytes;
    private long maybeInUseHeapBytes;
    private int brokenEntries;
    private final Object preparing = new Object();
    private boolean prepared; // guarded by preparing
    private long bytes;
    private final AtomicLong heapBytes = new AtomicLong();
    private long files;

    /**
     * The first rejected chunk that a reader waits for. Smaller ones must not keep overtaking it.
     */
    private @Nullable Entry next;

    private long nextSinceMs;

    /**
     * Where the cache is.
     *
     * @param freeBytes what producers may still write to that disk; the cache is never larger
     */
    public record Disk(FileStore files, Path directory, long mostBytes, LongSupplier freeBytes) {}

    /** A chunk that is cached or being downloaded. Its mutable fields are guarded by the cache. */
    static final class Entry {
        final TopicIdPartition partition;
        final Footer.Chunk chunk;
        final List<AbortedTransaction> aborted;
        private final Path path;
        private volatile @Nullable ChunkFile content;
        private volatile long downloadedMs;
        private int pins = 1;
        private long keptUntilMs;
        private boolean broken;

        private Entry(
                TopicIdPartition partition,
                Footer.Chunk chunk,
                List<AbortedTransaction> aborted,
                Path path) {
            this.partition = partition;
            this.chunk = chunk;
            this.aborted = aborted;
            this.path = path;
        }

        /** Null during the download. */
        @Nullable ChunkFile content() {
            return content;
        }

        private boolean overlaps(Entry other) {
            return partition.equals(other.partition)
                    && chunk.base() < other.chunk.end()
                    && other.chunk.base() < chunk.end();
        }

        private long heapBytes() {
            return ChunkFile.heapBytes(chunk) + (long) ABORTED_BYTES * aborted.size();
        }
    }

    public ChunkCache(Disk disk, LongSupplier mostHeapBytes, Timer timer) {
        this.disk = disk;
        this.mostHeapBytes = mostHeapBytes;
        this.timer = timer;
    }

    public synchronized long bytes() {
        return bytes;
    }

    public long heapBytes() {
        return heapBytes.get();
    }

    /** The chunk that contains the offset; null if there is none. */
    synchronized @Nullable Entry find(TopicIdPartition partition, long offset) {
        TreeMap<Long, Entry> chunks = byOffset.get(partition);
        Map.Entry<Long, Entry> floor = chunks == null ? null : chunks.floorEntry(offset);
        return floor != null && offset < floor.getValue().chunk.end() ? floor.getValue() : null;
    }

    /** The same for a downloaded chunk, which stays until {@link #unpin}. */
    synchronized @Nullable Entry pin(TopicIdPartition partition, long offset) {
        Entry entry = find(partition, offset);
        if (entry == null || entry.content == null) {
            return null;
        }
        entry.pins++;
        withDescriptor.add(entry);
        addInUse(entry);
        return entry;
    }

    synchronized void unpin(Entry entry) {
        entry.pins--;
    }

    /** Whether a downloaded chunk is too new to have left the page cache. */
    boolean isFresh(Entry entry) {
        return timer.nowMs() - entry.downloadedMs < FRESH_MS;
    }

    /** A pinned chunk was read, possibly up to its end. */
    synchronized void used(Entry entry, boolean finished) {
        long nowMs = timer.nowMs();
        // Readers that never finish a chunk must not keep another one out for ever.
        boolean yields = isTurnTaken(nowMs) && nowMs - nextSinceMs >= UNREAD_MS;
        entry.keptUntilMs = nowMs + (finished || yields ? 0 : BEGUN_MS);
        leastRecentFirst.remove(entry);
        leastRecentFirst.add(entry);
    }

    /** The file of a pinned chunk is unreadable, so the chunk is downloaded again. */
    synchronized void discard(Entry entry) {
        brokenEntries += entry.broken ? 0 : 1;
        entry.broken = true;
        unlist(entry);
    }

    /**
     * Discards the chunks of each partition whose remote log no longer reaches them. A cluster link
     * can copy other records to the same offsets, also after the topic was deleted.
     */
    public synchronized void discardTruncated(ToLongFunction<TopicIdPartition> remoteEnd) {
        List<Entry> stale = new ArrayList<>();
        byOffset.forEach((partition, chunks) -> {
            if (chunks.lastEntry().getValue().chunk.end() > remoteEnd.applyAsLong(partition)) {
                stale.addAll(chunks.values());
            }
        });
        stale.forEach(this::discard);
    }

    /**
     * Makes room for a chunk, which the caller then passes to {@link #fill}. Blocks on the disk.
     *
     * @param ahead whether no reader waits for it; such chunks get only half of the cache
     * @return null if the cache has the wanted offset already, or the chunks that are in use leave
     *     no room
     */
    @Nullable Entry reserve(
            TopicIdPartition partition,
            long offset,
            Footer.Chunk chunk,
            List<AbortedTransaction> aborted,
            boolean ahead)
            throws IOException {
        if (disk.freeBytes.getAsLong() <= 0) {
            throw new IOException("the local disk is full, so the cache has no room");
        }
        List<Entry> evicted;
        Entry entry;
        synchronized (this) {
            entry =
                    new Entry(
                            partition, chunk, aborted, disk.directory.resolve(files++ + ".chunk"));
            if (find(partition, offset) != null || !admit(entry, ahead)) {
                return null;
            }
            bytes += chunk.bytes();
            heapBytes.addAndGet(entry.heapBytes());
            TreeMap<Long, Entry> chunks =
                    byOffset.computeIfAbsent(partition, id -> new TreeMap<>());
            // A chunk of a merged object covers earlier chunks, which would hide its later offsets.
            chunks.subMap(chunk.base(), chunk.end()).clear();
            chunks.put(chunk.base(), entry);
            leastRecentFirst.add(entry);
            addInUse(entry);
            evicted = evict(false);
        }
        evicted.forEach(this::delete);
        return entry;
    }

    private boolean admit(Entry wanted, boolean ahead) {
        long nowMs = timer.nowMs();
        boolean itsTurn = next == null || !isTurnTaken(nowMs) || next.overlaps(wanted);
        boolean admitted = hasRoom(wanted, ahead ? 2 : 1, itsTurn ? null : next);
        if (itsTurn && admitted) {
            next = null;
        } else if (itsTurn && !ahead) {
            nextSinceMs = isTurnTaken(nowMs) ? nextSinceMs : nowMs;
            wanted.keptUntilMs = nowMs + TURN_MS;
            next = wanted;
        }
        return admitted;
    }

    private boolean isTurnTaken(long nowMs) {
        return next != null && next.keptUntilMs > nowMs;
    }

    /** One wanted chunk always fits, however large its batch is. */
    private boolean hasRoom(Entry wanted, int divisor, @Nullable Entry earlier) {
        long roomBytes = capacity() / divisor - wanted.chunk.bytes();
        long roomHeap = mostHeapBytes.getAsLong() / divisor - wanted.heapBytes();
        if (earlier != null) {
            roomBytes -= earlier.chunk.bytes();
            roomHeap -= earlier.heapBytes();
        }
        long nowMs = timer.nowMs();
        Iterator<Entry> oldest = maybeInUse.iterator();
        while (maybeInUseBytes > roomBytes || maybeInUseHeapBytes > roomHeap) {
            if (!oldest.hasNext()) {
                return maybeInUse.isEmpty() && earlier == null && divisor == 1;
            }
            Entry each = oldest.next();
            if (each.pins == 0 && each.keptUntilMs <= nowMs) {
                oldest.remove();
                countInUse(each, -1);
            }
        }
        return true;
    }

    private void addInUse(Entry entry) {
        if (maybeInUse.add(entry)) {
            countInUse(entry, 1);
        }
    }

    private void countInUse(Entry entry, long sign) {
        maybeInUseBytes += sign * entry.chunk.bytes();
        maybeInUseHeapBytes += sign * entry.heapBytes();
    }

    private long capacity() {
        return Math.min(disk.mostBytes, Math.max(0, disk.freeBytes.getAsLong()));
    }

    /** Writes a chunk into its file. */
    interface Download {
        void into(ChunkFile file) throws IOException;
    }

    /** Downloads a reserved chunk, or returns its space if that fails. */
    void fill(Entry entry, Download download) throws IOException {
        StoreFile file = null;
        try {
            createDirectory();
            file = disk.files.openCached(entry.path, FileStore.Open.CREATE);
            ChunkFile content = new ChunkFile(entry.chunk, file);
            download.into(content);
            // A written file keeps its descriptor until an fsync, which a cache does not need.
            file.close();
            file = disk.files.openCached(entry.path, FileStore.Open.READ);
            content.readFrom(file);
            synchronized (this) {
                withDescriptor.add(entry);
                entry.downloadedMs = timer.nowMs();
                entry.content = content;
                entry.keptUntilMs = entry.downloadedMs + UNREAD_MS;
                entry.pins--;
            }
        } catch (IOException | RuntimeException failure) {
            synchronized (this) {
                leastRecentFirst.remove(entry);
                forget(entry);
            }
            delete(entry.path, file);
            throw failure;
        }
    }

    /** A path for a temporary file of that size, which a restart deletes. Blocks on the disk. */
    public Path scratchFile(String name, long sizeBytes) throws IOException {
        if (disk.freeBytes.getAsLong() < sizeBytes) {
            throw new IOException(
                    "the local disk has no space for another " + sizeBytes + " bytes");
        }
        createDirectory();
        return disk.directory.resolve(name);
    }

    private void createDirectory() throws IOException {
        prepare();
        if (!disk.files.isDirectory(disk.directory)) {
            disk.files.createDirectories(disk.directory);
        }
    }

    /**
     * Deletes what an earlier process has left; only the first call does anything. Blocks on the
     * disk.
     */
    public void prepare() throws IOException {
        synchronized (preparing) {
            if (!prepared) {
                disk.files.deleteTree(disk.directory);
                prepared = true;
            }
        }
    }

    /**
     * Returns borrowed memory, idle descriptors, and space on a disk that fills up. Blocks on the
     * disk.
     */
    public void shrink() {
        List<Entry> evicted;
        synchronized (this) {
            evicted = evict(disk.freeBytes.getAsLong() <= 0);
        }
        evicted.forEach(this::delete);
        takeIdleFiles().forEach(StoreFile::releaseDescriptor);
    }

    private synchronized List<StoreFile> takeIdleFiles() {
        List<StoreFile> idle = new ArrayList<>();
        long nowMs = timer.nowMs();
        for (Iterator<Entry> all = withDescriptor.iterator(); all.hasNext(); ) {
            Entry each = all.next();
            ChunkFile content = each.content;
            if (content != null && each.pins == 0 && nowMs - each.keptUntilMs >= IDLE_MS) {
                all.remove();
                idle.add(content.file());
            }
        }
        return idle;
    }

    private List<Entry> evict(boolean urgent) {
        List<Entry> evicted = new ArrayList<>();
        long capacity = capacity();
        long heapLimit = mostHeapBytes.getAsLong();
        long nowMs = timer.nowMs();
        for (Iterator<Entry> all = leastRecentFirst.iterator(); all.hasNext(); ) {
            Entry each = all.next();
            boolean tooMuch = bytes > capacity || heapBytes() > heapLimit;
            if (!tooMuch && brokenEntries == 0) {
                break;
            }
            if (each.pins == 0
                    && (each.broken || (tooMuch && (urgent || each.keptUntilMs <= nowMs)))) {
                all.remove();
                forget(each);
                evicted.add(each);
            }
        }
        return evicted;
    }

    private void forget(Entry entry) {
        withDescriptor.remove(entry);
        if (maybeInUse.remove(entry)) {
            countInUse(entry, -1);
        }
        brokenEntries -= entry.broken ? 1 : 0;
        bytes -= entry.chunk.bytes();
        heapBytes.addAndGet(-entry.heapBytes());
        unlist(entry);
    }

    private void unlist(Entry entry) {
        byOffset.computeIfPresent(
                entry.partition,
                (id, chunks) -> {
                    chunks.remove(entry.chunk.base(), entry);
                    return chunks.isEmpty() ? null : chunks;
                });
    }

    private void delete(Entry entry) {
        ChunkFile content = entry.content;
        delete(entry.path, content == null ? null : content.file());
    }

    private void delete(Path path, @Nullable StoreFile file) {
        try {
            if (file != null) {
                file.close();
            }
            disk.files.delete(path);
        } catch (IOException failure) {
            LOG.warn("cannot delete {}: {}", path, failure.getMessage());
        }
    }

    /** Deletes every chunk that is not in use. Blocks on the disk. */
    public void clear() {
        synchronized (this) {
            leastRecentFirst.forEach(this::discard);
        }
        shrink();
    }
}
