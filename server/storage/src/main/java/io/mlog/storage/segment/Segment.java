package io.mlog.storage.segment;

import io.mlog.records.BatchHeader;
import io.mlog.storage.file.AppendBuffer;
import io.mlog.storage.file.BufferedFile;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.NoDescriptorException;
import io.mlog.storage.file.StoreFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One file of a log's batches, with its indexes. The log's writer appends, truncates, and seals the
 * segment when the log rolls. Any thread may read up to {@link #end}. The file is closed when the
 * last {@link #retain reference} is released.
 *
 * <p>{@code end} is published after the bytes below it were written, so a reader never sees a
 * partial batch.
 */
public final class Segment {
    private static final Logger LOGGER = LoggerFactory.getLogger(Segment.class);

    /** This many bytes at the end of the active segment are almost certainly in the page cache. */
    private static final int JUST_WRITTEN_BYTES = 8 << 20;

    /**
     * The bytes that are read to find a batch after its index entry, even for a smaller request.
     */
    private static final int MIN_READ_BYTES = 16 << 10;

    /**
     * For more bytes than this, checking whether they are in the page cache takes longer than
     * handing the read to another thread.
     */
    private static final int MAX_CACHE_CHECK_BYTES = 4 << 20;

    /**
     * An estimate of the heap of a sealed segment without its index and path. With both, a segment
     * of one batch counts about 1,050 bytes. A class histogram shows about 1,100 bytes while its
     * file is open.
     */
    private static final int HEAP_BYTES = 620;

    private final FileStore store;
    private final SegmentFiles files;
    private final BufferedFile file;
    private final AtomicInteger referenceCount = new AtomicInteger(1);
    private final VerifiedRanges verified = new VerifiedRanges();
    private final SegmentTimes times = new SegmentTimes();
    private volatile BatchBoundary end;
    private volatile Boundaries boundaries = new Boundaries();
    private volatile @Nullable SegmentIndex index;
    private volatile TransactionIndex transactions;
    private volatile long maxTimestamp;
    private volatile boolean sealed;
    private volatile int flushedPosition;
    private volatile int truncationCount;
    private volatile int durableTruncationCount;
    private volatile long sealedModifiedMs;
    private volatile boolean retired;
    private int bytesSinceEntry;

    /** Whether {@code maxTimestamp} is from the time index, which has no checksum. */
    private volatile boolean timestampUnconfirmed;

    /** Set by every reader without synchronization; a lost update only costs a reload. */
    private boolean recentlyRead;

    private Segment(FileStore store, SegmentFiles files, StoreFile file, BatchBoundary end) {
        this.store = store;
        this.files = files;
        this.file = new BufferedFile(file);
        this.end = end;
        this.transactions = new TransactionIndex(store, this, end.position() == 0);
    }

    /**
     * Creates an empty active segment. It counts as durable only after an fsync, even while it is
     * empty: on ext4 without a journal, an fsync of the directory writes the file's name but not
     * its inode.
     */
    public static Segment create(FileStore store, SegmentFiles files) throws IOException {
        StoreFile file = store.openCached(files.log(), FileStore.Open.CREATE);
        Segment segment = new Segment(store, files, file, new BatchBoundary(files.baseOffset(), 0));
        segment.maxTimestamp = Long.MIN_VALUE;
        segment.index = SegmentIndex.empty(store, files);
        return segment;
    }

    /**
     * A sealed segment found on disk; its bytes are durable, but this process has not checked them.
     *
     * @param index null to load the index when first needed
     */
    public static Segment sealed(
            FileStore store,
            SegmentFiles files,
            StoreFile file,
            BatchBoundary end,
            long maxTimestamp,
            @Nullable SegmentIndex index)
            throws IOException {
        Segment segment = new Segment(store, files, file, end);
        segment.index = index;
        segment.maxTimestamp = maxTimestamp;
        segment.timestampUnconfirmed = true;
        segment.sealed = true;
        segment.flushedPosition = end.position();
        segment.loadModificationTime();
        file.releaseDescriptor();
        return segment;
    }

    /**
     * A segment that a compaction has written to replace older segments.
     *
     * @param index the index of the new segment, which is not in files yet
     * @param firstAppendMs the time of the first append to the replaced segments
     */
    public static Segment compacted(
            FileStore store,
            SegmentFiles files,
            Segment written,
            SegmentIndex index,
            long firstAppendMs)
            throws IOException {
        StoreFile file = store.openCached(files.log(), FileStore.Open.WRITE);
        Segment segment = new Segment(store, files, file, written.end());
        segment.index = index;
        segment.maxTimestamp = written.maxTimestamp();
        segment.sealed = true;
        segment.flushedPosition = written.end().position();
        segment.loadModificationTime();
        segment.times.firstAppend(firstAppendMs);
        return segment;
    }

    /**
     * A segment found on disk that takes further appends.
     *
     * @param load the result of recovery's scan
     * @param modifiedMs the time of the last append by an earlier process
     */
    public static Segment active(
            FileStore store,
            SegmentFiles files,
            StoreFile file,
            SegmentLoad load,
            long modifiedMs) {
        Segment segment = new Segment(store, files, file, load.end());
        segment.index = load.index();
        segment.maxTimestamp = load.maxTimestamp();
        segment.flushedPosition = load.end().position();
        segment.times.found(modifiedMs);
        if (load.end().position() == 0) {
            segment.times.emptied();
        }
        segment.bytesSinceEntry = load.bytesSinceEntry();
        return segment;
    }

    /** Writes batches that already have their offsets. Readers see them once the call returns. */
    public void append(ByteBuffer batches, long nowMs, int indexIntervalBytes) throws IOException {
        int first = batches.position();
        file.write(batches, end.position());
        appended(batches, first, nowMs, indexIntervalBytes);
    }

    /**
     * As {@link #append}, but leaves the batches in the buffer. See {@link BufferedFile#defer}.
     *
     * @return false if nothing was appended
     */
    public boolean appendToBuffer(
            AppendBuffer buffer,
            Runnable writer,
            ByteBuffer batches,
            long nowMs,
            int indexIntervalBytes)
            throws IOException {
        int first = batches.position();
        boolean buffered = file.defer(buffer, batches, end.position(), writer);
        if (buffered) {
            appended(batches, first, nowMs, indexIntervalBytes);
        }
        return buffered;
    }

    private void appended(ByteBuffer batches, int first, long nowMs, int indexIntervalBytes)
            throws IOException {
        BatchBoundary start = end;
        verified.writing(start.position(), store.uptimeMs());
        BatchBoundary at = start;
        long largest = maxTimestamp;
        for (int from = first; from < batches.limit(); ) {
            if (bytesSinceEntry >= indexIntervalBytes) {
                index().add(at, largest);
                bytesSinceEntry = 0;
            }
            transactions.appended(batches, from, at);
            int size = BatchHeader.sizeBytes(batches, from);
            largest = Math.max(largest, BatchHeader.maxTimestamp(batches, from));
            at = new BatchBoundary(BatchHeader.lastOffset(batches, from) + 1, at.position() + size);
            bytesSinceEntry += size;
            from += size;
        }
        times.appended(batches, first, nowMs);
        maxTimestamp = largest;
        end = at;
    }

    /**
     * Corrects the time of the last write, which came from a system clock that may be slow. Also
     * sets the file's modification time, because a restart reads the time from there.
     *
     * @param correctedMs the time that may be the correct one
     */
    public void redate(long correctedMs) {
        times.redate(maxTimestamp, correctedMs);
        try {
            store.lastModifiedMs(files.log(), times.lastAppendMs());
        } catch (IOException e) {
            // The append has succeeded, and the next append sets the time again.
            LOGGER.debug("cannot set the modification time of {}: {}", files.log(), e.toString());
        }
    }

    /** Removes bytes that a failed append left after the end. */
    public void truncateToEnd() throws IOException {
        truncateFile(end.position());
    }

    /**
     * A truncation must be fsynced like an append. Otherwise a power loss can restore the bytes.
     */
    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the log's writer changes it.
    private void truncateFile(int position) throws IOException {
        truncationCount++;
        file.truncate(position);
    }

    /** Seals the segment, which then takes no more appends. */
    public synchronized void seal() throws IOException {
        index().seal(end, maxTimestamp);
        sealedModifiedMs = modifiedMs();
        sealed = true;
    }

    /**
     * Removes everything after {@code newEnd}, a batch boundary of this segment. The segment then
     * takes appends again.
     *
     * @param largestTimestamp the maximum timestamp of the remaining batches
     */
    public void truncate(BatchBoundary newEnd, long largestTimestamp) throws IOException {
        SegmentIndex shorter = index().cutAt(newEnd.position());
        shorter.deleteFiles();
        store.delete(files.transactionIndex());
        verified.forget();
        end = newEnd;
        boundaries = new Boundaries();
        synchronized (this) {
            index = shorter;
        }
        transactions = new TransactionIndex(store, this, newEnd.position() == 0);
        maxTimestamp = largestTimestamp;
        if (newEnd.position() == 0) {
            times.emptied();
        }
        flushedPosition = Math.min(flushedPosition, newEnd.position());
        bytesSinceEntry = newEnd.position() - shorter.last(first()).position();
        sealed = false;
        truncateFile(newEnd.position());
    }

    /** Makes writes and truncations durable. */
    public void fsync() throws IOException {
        int before = truncationCount;
        file.force();
        durableTruncationCount = before;
    }

    /**
     * The number of truncations. Read it before a flush, and pass it to {@link #flushed}
     * afterwards.
     */
    public int truncationCount() {
        return truncationCount;
    }

    /**
     * Notes that the bytes up to {@code upTo}, and the first {@code truncationsBefore} truncations,
     * are durable.
     */
    public void flushed(int upTo, int truncationsBefore) {
        flushedPosition = upTo;
        durableTruncationCount = Math.max(durableTruncationCount, truncationsBefore);
    }

    /** The end of the bytes that are durable in this segment's file. */
    public int flushedPosition() {
        return flushedPosition;
    }

    /** Whether bytes that were truncated could come back after a power loss. */
    public boolean hasUnflushedTruncation() {
        return durableTruncationCount != truncationCount;
    }

    public boolean isFlushed() {
        return flushedPosition >= end.position() && !hasUnflushedTruncation();
    }

    /** The index, loaded or rebuilt when needed. */
    public SegmentIndex index() throws IOException {
        SegmentIndex current = index;
        return current != null ? current : loadIndex();
    }

    /** Null if {@link #index} would read the disk. */
    @Nullable SegmentIndex loadedIndex() {
        return index;
    }

    /**
     * Estimates whether a read that starts at the batch of {@code offset} would neither verify
     * checksums nor wait for the disk. The estimate itself does neither.
     */
    public boolean canReadWithoutBlocking(long offset, int maxBytes) throws IOException {
        SegmentIndex current = index;
        BatchBoundary to = end;
        if (current == null && offset != baseOffset()) {
            return false;
        }
        // In an idle log, the index entry can be so old that its bytes would need verification.
        BatchBoundary start = boundaries.at(offset);
        if (start == null) {
            start = current == null ? first() : current.floor(offset, first());
        }
        int from = Math.min(start.position(), to.position());
        int upTo = (int) Math.min(to.position(), (long) from + Math.max(maxBytes, MIN_READ_BYTES));
        if (needsCheck(from, upTo)) {
            return false;
        }
        boolean justWritten = !sealed && from >= to.position() - JUST_WRITTEN_BYTES;
        return justWritten
                || (upTo - from <= MAX_CACHE_CHECK_BYTES && file.isInMemory(from, upTo - from));
    }

    private synchronized SegmentIndex loadIndex() throws IOException {
        SegmentIndex current = index;
        if (current == null) {
            try {
                current = SegmentIndex.load(store, files, true);
            } catch (NoDescriptorException later) {
                throw later;
            } catch (IOException e) {
                LOGGER.warn(
                        "cannot read the index of {}, so it is rebuilt: {}", path(), e.toString());
            }
            if (current == null) {
                current = SegmentLoad.headersOnly(store, files, file, end).index();
            }
            index = current;
        }
        return current;
    }

    /**
     * Releases the index and the file descriptor of a sealed segment that no reader has retained
     * since the last call. Otherwise the heap and the memory mappings of a process would limit
     * retention.
     */
    public void unloadIfIdle() {
        boolean read = recentlyRead;
        recentlyRead = false;
        if (read || !sealed || referenceCount.get() != 1) {
            return;
        }
        if (index != null) {
            unloadIndex();
        }
        boundaries.clear();
        verified.forget();
        file.releaseDescriptor();
    }

    private synchronized void unloadIndex() {
        SegmentIndex current = index;
        if (current != null && current.isComplete()) {
            index = null;
        }
    }

    /** An estimate of the heap that a closed segment of this log takes without its index. */
    public long fixedHeapBytes() {
        return HEAP_BYTES + 2L * files.log().toString().length();
    }

    /** An estimate of the heap that the index takes at present. */
    public long indexHeapBytes() {
        SegmentIndex current = index;
        return current == null ? 0 : current.heapBytes(sealed);
    }

    /** Rebuilds the index of a sealed segment from its batches, after an entry was found wrong. */
    synchronized void rebuildIndex() throws IOException {
        if (sealed) {
            SegmentLoad load = SegmentLoad.headersOnly(store, files, file, end);
            index = load.index();
            if (load.damage() == null) {
                maxTimestamp = load.maxTimestamp();
            }
        }
    }

    /** The index of an active segment, which is in memory; null if the segment is sealed. */
    @Nullable SegmentIndex activeIndex() {
        return sealed ? null : index;
    }

    /**
     * Replaces the index of an active segment, unless a truncation or a roll has changed it.
     * Appends continue, and the entries that they add meanwhile are omitted.
     */
    boolean rebuildActiveIndex(SegmentIndex wrong) throws IOException {
        SegmentLoad load =
                SegmentLoad.walk(
                        file,
                        SegmentIndex.empty(store, files),
                        first(),
                        end.position(),
                        Integer.MAX_VALUE,
                        LogConfig.DEFAULT,
                        _ -> {});
        synchronized (this) {
            boolean unchanged = activeIndex() == wrong;
            if (unchanged) {
                index = load.index();
            }
            return unchanged;
        }
    }

    /**
     * Whether this segment is sealed and its index is fully written, so that the index files must
     * be correct.
     */
    boolean hasCompleteIndexFiles() {
        SegmentIndex current = index;
        return sealed && !retired && (current == null || current.isComplete());
    }

    /**
     * Stops or resumes the writing of this segment's indexes. They must not be written once another
     * segment is about to use the same file names.
     */
    public void retire(boolean value) {
        retired = value;
    }

    /**
     * Writes the index entries that are not yet in files, if they are due.
     *
     * @param lagBytes the number of flushed bytes at the end of an active segment whose entries may
     *     be postponed
     */
    public void persistIndex(int lagBytes) throws IOException {
        SegmentIndex current = index;
        if (current != null && !retired) {
            current.persist(flushedPosition, lagBytes);
        }
        if (!retired) {
            transactions.persist();
        }
    }

    /**
     * Whether the bytes must be verified before they are served. They must if this process has
     * neither written nor verified them in the last seconds, or if the sealed file was modified
     * since.
     */
    public boolean needsCheck(int from, int to) throws IOException {
        if (sealed) {
            long modified = modifiedMs();
            if (modified != sealedModifiedMs) {
                verified.forget();
                sealedModifiedMs = modified;
            }
        }
        return !verified.covers(from, to, store.uptimeMs());
    }

    /**
     * If the segment is dropped or replaced during a read, its path disappears but the open file
     * stays readable.
     */
    private long modifiedMs() throws IOException {
        try {
            return store.lastModifiedMs(files.log());
        } catch (NoSuchFileException dropped) {
            return sealedModifiedMs;
        }
    }

    public void checked(int from, int to) {
        verified.add(from, to, store.uptimeMs());
    }

    /** Forgets which bytes were verified, because corruption was found. */
    public void clearVerified() {
        verified.forget();
    }

    private void loadModificationTime() throws IOException {
        long modified = store.lastModifiedMs(files.log());
        sealedModifiedMs = modified;
        times.found(modified);
    }

    /** Takes a reference that keeps the file open. Returns false if the file is already closed. */
    public boolean retain() {
        while (true) {
            int current = referenceCount.get();
            if (current == 0) {
                return false;
            }
            if (referenceCount.compareAndSet(current, current + 1)) {
                recentlyRead = true;
                return true;
            }
        }
    }

    /** Releases one reference. The last release closes the file. */
    public void release() {
        if (referenceCount.decrementAndGet() == 0) {
            closeFile();
        }
    }

    /** Closes the file of a dropped segment permanently, unless a reader has retained it. */
    public boolean closeUnlessHeld() {
        if (!referenceCount.compareAndSet(1, 0)) {
            return false;
        }
        closeFile();
        return true;
    }

    private void closeFile() {
        try {
            file.close();
        } catch (IOException e) {
            // All important data was fsynced earlier, so a failed close loses nothing.
            LOGGER.warn("cannot close {}: {}", files.log(), e.getMessage());
        }
    }

    /** See {@link io.mlog.storage.log.PartitionLog#prefetch}. */
    public long prefetch() {
        return end.offset()
                + baseOffset()
                + times.lastAppendMs()
                + (file.hasUnwritten() ? 1 : 0)
                + (transactions.isFull() ? 1 : 0)
                + (boundaries.at(0) == null ? 1 : 0);
    }

    public TransactionIndex transactions() {
        return transactions;
    }

    public SegmentFiles files() {
        return files;
    }

    public BufferedFile file() {
        return file;
    }

    public Path path() {
        return files.log();
    }

    public long baseOffset() {
        return files.baseOffset();
    }

    public BatchBoundary first() {
        return new BatchBoundary(files.baseOffset(), 0);
    }

    public BatchBoundary end() {
        return end;
    }

    /** Read this before {@link #end} if boundaries will be added to it. */
    public Boundaries boundaries() {
        return boundaries;
    }

    public boolean isSealed() {
        return sealed;
    }

    public long maxTimestamp() {
        return maxTimestamp;
    }

    /**
     * Compares the maximum timestamp of a sealed segment found on disk with its last batches, and
     * rebuilds the index if they differ. Only the first call reads the disk.
     */
    public void confirmMaxTimestamp(SegmentSearch search) throws IOException {
        if (!timestampUnconfirmed) {
            return;
        }
        long largest;
        try {
            largest = search.maxTimestamp(this, end);
            if (largest != maxTimestamp) {
                LOGGER.warn("the index of {} has a wrong timestamp and is being rebuilt", path());
                rebuildIndex();
                largest = Math.min(largest, maxTimestamp);
            }
        } catch (CorruptBatchException e) {
            largest = lastAppendMs(); // The batches after the corruption can be that new.
        }
        if (largest > maxTimestamp) {
            maxTimestamp = largest;
        }
        timestampUnconfirmed = false;
    }

    public boolean isTimestampUnconfirmed() {
        return timestampUnconfirmed;
    }

    /** Time of the last append on this disk. */
    public long lastAppendMs() {
        return times.lastAppendMs();
    }

    /**
     * The time of the first append, or -1 if there was none. After a restart, the timestamp of the
     * first record.
     */
    public long firstAppendMs() {
        return times.firstAppendMs(file);
    }

    /** The time from which the age of the first record counts, or -1 if there is no record. */
    public long oldestMs() {
        return times.oldestMs(file);
    }

    /** Time from which the age of the newest record counts. */
    public long newestMs() {
        return times.newestMs(maxTimestamp);
    }

    /**
     * The age of the newest record. A record with a future timestamp, written while this broker's
     * clock was ahead, ages from the first call that saw it.
     *
     * @param uptimeMs a monotonic clock
     */
    public long ageMs(long nowMs, long uptimeMs) {
        return times.ageMs(maxTimestamp, nowMs, uptimeMs);
    }
}
