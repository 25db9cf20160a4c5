package io.mlog.storage.segment;

import io.mlog.records.BatchHeader;
import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.DamagedFileException;
import io.mlog.storage.file.FileKind;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.UnreadableFileException;
import java.io.IOException;
import java.lang.ref.SoftReference;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a segment's {@link SegmentTransactions}, in memory and in the file {@code .txnidx}. Both
 * are caches: what they lack is read from the headers of the batches when a reader needs it, and
 * memory is given back when the heap runs short. A segment without transactions has neither.
 *
 * <p>Any thread. Appends keep it up to date when they can, and never wait for a reader.
 */
public final class TransactionIndex {
    private static final Logger LOGGER = LoggerFactory.getLogger(TransactionIndex.class);
    private static final SoftReference<SegmentTransactions> NOT_LOADED = new SoftReference<>(null);
    private static final int WINDOW_BYTES = 64 << 10;

    /** An active segment's file is written again after so many bytes of batches. */
    private static final int SAVE_INTERVAL_BYTES = 16 << 20;

    /** A few megabytes of memory; the log then begins another segment. */
    private static final int MOST_ENTRIES = 100_000;

    private final FileStore store;
    private final Segment segment;
    private final ReentrantLock lock = new ReentrantLock();
    private volatile SoftReference<SegmentTransactions> loaded = NOT_LOADED;

    /** Whether this process has appended all batches, and none was transactional. */
    private volatile boolean plain;

    private volatile int indexedPosition;
    private volatile boolean full;
    private int savedPosition; // guarded by the lock

    TransactionIndex(FileStore store, Segment segment, boolean empty) {
        this.store = store;
        this.segment = segment;
        this.plain = empty;
    }

    /**
     * Takes the batch at index {@code at}, which is written at {@code start}, before readers see
     * it.
     */
    void appended(ByteBuffer batches, int at, BatchBoundary start) {
        if (plain) {
            if (!BatchHeader.transactional(batches, at)) {
                return;
            }
            loaded = new SoftReference<>(new SegmentTransactions(start));
            plain = false;
        }
        SegmentTransactions known = loaded.get();
        if (known != null && lock.tryLock()) {
            try {
                if (known.end().equals(start)) {
                    known.add(batches, at);
                    grown(known);
                }
            } finally {
                lock.unlock();
            }
        }
    }

    private void grown(SegmentTransactions known) {
        indexedPosition = known.end().position();
        full = known.entries() >= MOST_ENTRIES;
    }

    /** Whether the segment should take no more batches. */
    public boolean isFull() {
        return full;
    }

    /** Whether {@link #consult} would read next to nothing from the disk. */
    public boolean isAtHand() {
        return plain
                || (loaded.get() != null
                        && segment.end().position() - indexedPosition <= WINDOW_BYTES);
    }

    /**
     * Shows the transactions of the held segment to {@code reader}, for the time of that call.
     * Blocks on the disk.
     *
     * @param noneBelow no batch below this offset is transactional
     * @throws CorruptBatchException after the reader has seen what lies before the damage
     */
    public void consult(long noneBelow, SegmentSearch search, Consumer<SegmentTransactions> reader)
            throws IOException, CorruptBatchException {
        if (plain) {
            return;
        }
        lock.lock();
        try {
            SegmentTransactions known = loaded.get();
            if (known == null) {
                known = load(noneBelow, search);
                loaded = new SoftReference<>(known);
            }
            try {
                catchUp(known);
            } finally {
                reader.accept(known);
            }
        } finally {
            lock.unlock();
        }
    }

    private SegmentTransactions load(long noneBelow, SegmentSearch search)
            throws IOException, CorruptBatchException {
        Boundaries boundaries = segment.boundaries();
        BatchBoundary end = segment.end();
        SegmentTransactions saved = saved();
        if (saved != null
                && saved.end().position() <= end.position()
                && saved.matches(segment.file())) {
            savedPosition = saved.end().position();
            return saved;
        }
        BatchBoundary begin =
                noneBelow >= end.offset()
                        ? end
                        : search.locate(
                                segment,
                                Math.max(noneBelow, segment.baseOffset()),
                                boundaries,
                                end);
        savedPosition = begin.position();
        return new SegmentTransactions(begin);
    }

    private @Nullable SegmentTransactions saved() {
        Path path = segment.files().transactionIndex();
        try {
            return SegmentTransactions.decode(
                    CheckedFile.read(store, path, FileKind.TRANSACTION_INDEX));
        } catch (NoSuchFileException none) {
            return null;
        } catch (IOException | BufferUnderflowException unusable) {
            LOGGER.warn("rebuilding {} from its segment: {}", path, unusable.toString());
            return null;
        }
    }

    /** Deletes the file if it is corrupt, so that it is rebuilt. Blocks on the disk. */
    public void scrub() throws IOException {
        Path path = segment.files().transactionIndex();
        lock.lock();
        try {
            if (!plain && store.exists(path)) {
                CheckedFile.read(store, path, FileKind.TRANSACTION_INDEX);
            }
        } catch (NoSuchFileException _) {
            // The segment was truncated or deleted meanwhile.
        } catch (DamagedFileException | UnreadableFileException e) {
            LOGGER.warn("deleting {}, which is rebuilt from its segment: {}", path, e.getMessage());
            store.delete(path);
            savedPosition = 0;
        } finally {
            lock.unlock();
        }
    }

    private void catchUp(SegmentTransactions known) throws IOException, CorruptBatchException {
        int end = segment.end().position();
        int missing = end - known.end().position();
        if (missing > 0) {
            ByteBuffer window = ByteBuffer.allocate(Math.min(WINDOW_BYTES, missing));
            BatchWalk walk =
                    new BatchWalk(segment.file(), segment.path(), known.end(), end, window);
            while (walk.next()) {
                known.add(walk.headerOrMarker(), 0);
            }
        }
        grown(known);
    }

    /** Writes the file when that is worth it, without waiting for the disk or for a reader. */
    void persist() throws IOException {
        SegmentTransactions known = loaded.get();
        if (known == null || !lock.tryLock()) {
            return;
        }
        try {
            int unsaved = known.end().position() - savedPosition;
            if (unsaved >= (segment.isSealed() ? 1 : SAVE_INTERVAL_BYTES)) {
                CheckedFile.replaceLazily(
                        store,
                        segment.files().transactionIndex(),
                        FileKind.TRANSACTION_INDEX,
                        known.encode());
                savedPosition = known.end().position();
            }
        } finally {
            lock.unlock();
        }
    }
}
