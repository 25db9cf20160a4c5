package io.mlog.storage.segment;

import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.file.UnreadableFileException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The sparse offset index and time index of one segment. A cache: each entry is checked against the
 * batch that it names, and the index can always be rebuilt from the log. Big-endian:
 *
 * <pre>
 * NNN.idx, 8 bytes an entry       NNN.timeidx, 12 bytes an entry
 *  0 4 relative offset of a batch  0 8 largest timestamp before that batch
 *  4 4 position of the batch       8 4 relative offset of the batch
 * </pre>
 *
 * <p>Entry {@code i} of both is about the same batch. The time index of a sealed segment has one
 * entry more: the segment's largest timestamp and the relative offset of its end.
 *
 * <p>The segment's writer adds entries; any thread searches. Only {@link #persist} writes files,
 * never an append, and they are forced when the segment is closed. They only grow: an index that
 * lost entries is written to new files, so that mapped memory is never cut.
 */
public final class SegmentIndex {
    /** The search keys; all three rise from entry to entry. */
    private enum Key {
        OFFSET,
        POSITION,
        TIMESTAMP;

        long of(IndexEntries entries, int i) {
            return switch (this) {
                case OFFSET -> entries.relativeOffset(i);
                case POSITION -> entries.position(i);
                case TIMESTAMP -> entries.timestampBefore(i);
            };
        }
    }

    /** Entries in arrays at which {@link #persist} moves them to mapped memory. */
    private static final int REMAP_ENTRIES = 1024;

    /** This many new entries are written even if their batches are not flushed. */
    private static final int DEFERRED_ENTRIES = 256;

    /** Entries from which {@link #load} maps a file. */
    private static final int SHORT_ENTRIES = 64;

    /** Heap of the objects of a loaded index, without its entries. */
    private static final int HEAP_BYTES = 300;

    private final FileStore store;
    private final SegmentFiles files;
    private final Object persistLock = new Object();
    private volatile IndexEntries entries;
    private volatile int count;
    private int persisted;
    private volatile boolean endPersisted;
    private boolean stale = true;
    private volatile @Nullable BatchBoundary sealedEnd;
    private volatile long sealedTimestamp;

    private SegmentIndex(FileStore store, SegmentFiles files, IndexEntries entries, int count) {
        this.store = store;
        this.files = files;
        this.entries = entries;
        this.count = count;
        this.persisted = count;
    }

    /** An index without entries; the first {@link #persist} replaces existing files. */
    public static SegmentIndex empty(FileStore store, SegmentFiles files) {
        return new SegmentIndex(store, files, IndexEntries.empty(), 0);
    }

    /**
     * The index as it is on disk.
     *
     * @return null when the files are missing or do not match
     */
    public static @Nullable SegmentIndex load(FileStore store, SegmentFiles files, boolean sealed)
            throws IOException {
        try {
            ByteBuffer index = content(store, files.index(), IndexEntries.INDEX_BYTES);
            ByteBuffer times = content(store, files.timeIndex(), IndexEntries.TIME_INDEX_BYTES);
            int pairs = times.limit() / IndexEntries.TIME_INDEX_BYTES - (sealed ? 1 : 0);
            int count = Math.min(index.limit() / IndexEntries.INDEX_BYTES, pairs);
            if (count < 0) {
                return null;
            }
            SegmentIndex loaded =
                    new SegmentIndex(store, files, IndexEntries.mapped(index, times, count), count);
            if (sealed) {
                loaded.endPersisted = true;
                loaded.stale = false;
            } else {
                // Files of an active segment may end in half an entry: they are rewritten then.
                boolean whole =
                        index.limit() == count * IndexEntries.INDEX_BYTES
                                && times.limit() == count * IndexEntries.TIME_INDEX_BYTES;
                loaded.persisted = whole ? count : 0;
                loaded.stale = !whole;
            }
            return loaded.rises() ? loaded : null;
        } catch (NoSuchFileException | UnreadableFileException e) {
            return null;
        }
    }

    /**
     * A short file is copied: that is quicker, and a process may have only some 65,000 mappings.
     */
    private static ByteBuffer content(FileStore store, Path path, int entryBytes)
            throws IOException {
        int shortBytes = SHORT_ENTRIES * entryBytes;
        ByteBuffer first = store.readFirst(path, shortBytes);
        if (first.limit() < shortBytes) {
            return ByteBuffer.allocate(first.limit()).put(first).flip();
        }
        try (StoreFile file = store.open(path, FileStore.Open.READ)) {
            return file.map(Math.min(file.size(), Integer.MAX_VALUE));
        }
    }

    private boolean rises() {
        IndexEntries all = entries;
        for (int i = 0; i < count; i++) {
            int before = i == 0 ? 0 : all.relativeOffset(i - 1);
            int positionBefore = i == 0 ? 0 : all.position(i - 1);
            long timestampBefore = i == 0 ? Long.MIN_VALUE : all.timestampBefore(i - 1);
            if (all.relativeOffset(i) <= before
                    || all.position(i) <= positionBefore
                    || all.timestampBefore(i) < timestampBefore
                    || all.timedOffset(i) != all.relativeOffset(i)) {
                return false;
            }
        }
        return true;
    }

    /** Adds an entry; the segment's writer only. */
    public void add(BatchBoundary batch, long timestampBefore) {
        synchronized (this) {
            int i = count;
            if (!entries.hasRoomFor(i)) {
                entries = entries.grown();
            }
            entries.put(i, relative(batch.offset()), batch.position(), timestampBefore);
            count = i + 1;
        }
    }

    /**
     * The boundary from which to search for the batch that contains {@code offset}: at or before
     * that batch.
     */
    BatchBoundary floor(long offset, BatchBoundary first) {
        return floor(Key.OFFSET, offset - files.baseOffset(), first);
    }

    /** The last known boundary at or before {@code position}. */
    BatchBoundary floorByPosition(long position, BatchBoundary first) {
        return floor(Key.POSITION, position, first);
    }

    /** The last known boundary before which every timestamp is below {@code timestamp}. */
    BatchBoundary floorByTimestamp(long timestamp, BatchBoundary first) {
        // Timestamps have no checksum, so the next entry must confirm the one that is used.
        int next = timestamp == Long.MIN_VALUE ? -1 : search(Key.TIMESTAMP, timestamp - 1);
        IndexEntries all = entries;
        return next > 0
                        && all.timedOffset(next) == all.relativeOffset(next)
                        && all.timedOffset(next - 1) == all.relativeOffset(next - 1)
                        && all.timestampBefore(next - 1) <= all.timestampBefore(next)
                ? boundary(all, next - 1)
                : first;
    }

    /** Largest timestamp before that boundary; {@link Long#MIN_VALUE} when there is none. */
    long timestampBefore(long position) {
        int i = search(Key.POSITION, position);
        return i < 0 ? Long.MIN_VALUE : entries.timestampBefore(i);
    }

    private BatchBoundary floor(Key key, long wanted, BatchBoundary first) {
        int i = search(key, wanted);
        return i < 0 ? first : boundary(entries, i);
    }

    /** The last entry whose key is at most {@code wanted}, -1 when none. */
    private int search(Key key, long wanted) {
        int low = 0;
        int high = count - 1;
        IndexEntries all = entries;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (key.of(all, middle) <= wanted) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return high;
    }

    private BatchBoundary boundary(IndexEntries all, int i) {
        return new BatchBoundary(files.baseOffset() + all.relativeOffset(i), all.position(i));
    }

    SegmentFiles files() {
        return files;
    }

    /** Whether the files hold the whole index of a sealed segment, so it can be loaded again. */
    boolean isComplete() {
        return endPersisted;
    }

    /** The number of entries in the files, without those of batches from {@code position} on. */
    int persistedBefore(int position) {
        synchronized (persistLock) {
            int known = persisted;
            while (known > 0 && entries.position(known - 1) >= position) {
                known--;
            }
            return known;
        }
    }

    /** The objects of an active segment's index are counted with the replica. */
    long heapBytes(boolean sealed) {
        return (sealed ? HEAP_BYTES : 0) + entries.heapBytes();
    }

    public int count() {
        return count;
    }

    /** The boundary of the last entry, or {@code first} when there is none. */
    public BatchBoundary last(BatchBoundary first) {
        int known = count;
        return known == 0 ? first : boundary(entries, known - 1);
    }

    /** Largest timestamp before the last entry's batch; {@link Long#MIN_VALUE} when none. */
    long timestampBeforeLast() {
        int known = count;
        return known == 0 ? Long.MIN_VALUE : entries.timestampBefore(known - 1);
    }

    /** A copy with only the entries below {@code position}, to be written to new files. */
    public SegmentIndex cutAt(int position) {
        IndexEntries all = entries;
        int kept = count;
        while (kept > 0 && all.position(kept - 1) >= position) {
            kept--;
        }
        IndexEntries copy = all.remapped(IndexEntries.NONE, IndexEntries.NONE, 0, kept);
        SegmentIndex cut = new SegmentIndex(store, files, copy, kept);
        cut.persisted = 0;
        return cut;
    }

    /** A copy for the same segment under other names, to be written to new files. */
    public SegmentIndex named(SegmentFiles otherFiles) {
        int all = count;
        IndexEntries copy = entries.remapped(IndexEntries.NONE, IndexEntries.NONE, 0, all);
        SegmentIndex named = new SegmentIndex(store, otherFiles, copy, all);
        named.persisted = 0;
        named.sealedTimestamp = sealedTimestamp;
        named.sealedEnd = sealedEnd;
        return named;
    }

    /** Deletes the outdated files; the next {@link #persist} writes new ones. */
    void deleteFiles() throws IOException {
        synchronized (persistLock) {
            store.delete(files.index());
            store.delete(files.timeIndex());
            persisted = 0;
            stale = false;
        }
    }

    /**
     * Seals the index: no entry follows; the segment ends at {@code end} and has no later timestamp
     * than {@code maxTimestamp}.
     */
    public void seal(BatchBoundary end, long maxTimestamp) {
        sealedTimestamp = maxTimestamp;
        sealedEnd = end;
    }

    /**
     * Writes new entries to the files; durable only for a closed segment. A few entries after the
     * flushed position are left for later, because a start reads that part of the segment anyway.
     *
     * @param lagBytes so many bytes before the flushed position may be left for later too
     */
    void persist(int flushedPosition, int lagBytes) throws IOException {
        synchronized (persistLock) {
            int known = count;
            BatchBoundary end = sealedEnd;
            boolean writeEnd = end != null && !endPersisted;
            boolean due =
                    known - persisted >= DEFERRED_ENTRIES
                            || (known > persisted
                                    && entries.position(persisted) < flushedPosition - lagBytes);
            if (!due && !writeEnd && !stale) {
                return;
            }
            if (persisted == 0) {
                deleteFiles();
            }
            if ((known == 0 || (lagBytes > 0 && !due)) && !writeEnd) {
                return;
            }
            try (StoreFile index = openForPersist(files.index());
                    StoreFile times = openForPersist(files.timeIndex())) {
                writeEntries(index, times, known);
                if (writeEnd && end != null) {
                    force(index, times);
                    writeEnd(times, known, end);
                }
                if (known - entries.mapped() >= REMAP_ENTRIES
                        || (writeEnd && known >= SHORT_ENTRIES)) {
                    remap(index, times, known);
                }
            }
        }
    }

    private StoreFile openForPersist(Path path) throws IOException {
        return store.open(path, persisted == 0 ? FileStore.Open.CREATE : FileStore.Open.WRITE);
    }

    private void writeEntries(StoreFile index, StoreFile times, int known) throws IOException {
        IndexEntries all = entries;
        int fresh = known - persisted;
        ByteBuffer offsets = ByteBuffer.allocate(fresh * IndexEntries.INDEX_BYTES);
        ByteBuffer stamps = ByteBuffer.allocate(fresh * IndexEntries.TIME_INDEX_BYTES);
        for (int i = persisted; i < known; i++) {
            offsets.putInt(all.relativeOffset(i)).putInt(all.position(i));
            stamps.putLong(all.timestampBefore(i)).putInt(all.relativeOffset(i));
        }
        index.write(offsets.flip(), (long) persisted * IndexEntries.INDEX_BYTES);
        times.write(stamps.flip(), (long) persisted * IndexEntries.TIME_INDEX_BYTES);
        persisted = known;
    }

    /**
     * A start trusts a closed segment's index when its end entry is right, so a loss of power must
     * not leave that entry without the others. After a failure everything is written again, to new
     * files.
     */
    private void force(StoreFile index, StoreFile times) throws IOException {
        try {
            index.force();
            times.force();
        } catch (IOException e) {
            persisted = 0;
            throw e;
        }
    }

    private void writeEnd(StoreFile times, int known, BatchBoundary end) throws IOException {
        ByteBuffer last = ByteBuffer.allocate(IndexEntries.TIME_INDEX_BYTES);
        last.putLong(sealedTimestamp).putInt(relative(end.offset())).flip();
        times.write(last, (long) known * IndexEntries.TIME_INDEX_BYTES);
        endPersisted = true;
    }

    private void remap(StoreFile index, StoreFile times, int known) throws IOException {
        if (known == 0) {
            return;
        }
        ByteBuffer offsets = index.map((long) known * IndexEntries.INDEX_BYTES);
        ByteBuffer stamps = times.map((long) known * IndexEntries.TIME_INDEX_BYTES);
        synchronized (this) {
            entries = entries.remapped(offsets, stamps, known, count);
        }
    }

    private int relative(long offset) {
        return Math.toIntExact(offset - files.baseOffset());
    }
}
