package io.mlog.storage.recovery;

import io.mlog.storage.file.DamagedFileException;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.segment.BatchBoundary;
import io.mlog.storage.segment.BatchWalk;
import io.mlog.storage.segment.CorruptBatchException;
import io.mlog.storage.segment.LogContext;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finishes or undoes a {@link io.mlog.storage.log.SegmentSwap} that a crash interrupted, before
 * segments are listed. One thread; blocks.
 */
public final class UnfinishedSwaps {
    private static final Logger LOGGER = LoggerFactory.getLogger(UnfinishedSwaps.class);
    private static final int WINDOW_BYTES = 64 << 10;

    private final LogContext context;

    UnfinishedSwaps(LogContext context) {
        this.context = context;
    }

    /**
     * Finishes interrupted swaps and deletes new segments that were not ready to be swapped in;
     * called before segments are listed.
     */
    void finishAll() throws IOException {
        FileStore store = context.store();
        for (SegmentFiles swap : SegmentFiles.list(store, context.directory(), SegmentFiles.SWAP)) {
            finish(swap);
        }
        for (SegmentFiles cleaned :
                SegmentFiles.list(store, context.directory(), SegmentFiles.CLEANED)) {
            store.delete(cleaned.log());
        }
    }

    private void finish(SegmentFiles swap) throws IOException {
        FileStore store = context.store();
        SegmentFiles files = swap.at("");
        Long end = end(store, swap);
        if (end == null && store.exists(files.log())) {
            LOGGER.error(
                    "deleting the unreadable file {}; the original segments are intact",
                    swap.log());
            store.delete(swap.log());
            return;
        }
        for (SegmentFiles old : SegmentFiles.list(store, context.directory(), "")) {
            if (old.baseOffset() >= swap.baseOffset() && end != null && old.baseOffset() < end) {
                old.renameAway(store);
            }
        }
        store.delete(files.index());
        store.delete(files.timeIndex());
        store.delete(files.transactionIndex());
        store.syncDirectory(context.directory());
        store.rename(swap.log(), files.log());
        store.syncDirectory(context.directory());
    }

    /** Offset after the last batch of a file; null when part of the file cannot be read. */
    public static @Nullable Long end(FileStore store, SegmentFiles files) throws IOException {
        try (StoreFile file = store.open(files.log(), FileStore.Open.READ)) {
            int size = SegmentOpener.size(files.log(), file);
            BatchBoundary first = new BatchBoundary(files.baseOffset(), 0);
            BatchWalk walk =
                    new BatchWalk(
                            file, files.log(), first, size, ByteBuffer.allocate(WINDOW_BYTES));
            while (walk.next()) {
                walk.checkCrc();
            }
            return walk.nextOffset();
        } catch (CorruptBatchException | DamagedFileException e) {
            return null;
        }
    }
}
