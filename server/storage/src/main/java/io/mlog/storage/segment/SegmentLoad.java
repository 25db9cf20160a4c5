package io.mlog.storage.segment;

import io.mlog.storage.file.Damage;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The result of walking a segment's file: its index and the end of its good batches. Blocks; one
 * thread.
 *
 * @param end boundary after the last good batch
 * @param maxTimestamp of the good batches, {@link Long#MIN_VALUE} when none
 * @param bytesSinceEntry bytes of log after the last index entry
 * @param damage why the walk ended before the end of the file, null when it did not
 */
public record SegmentLoad(
        SegmentIndex index,
        BatchBoundary end,
        long maxTimestamp,
        int bytesSinceEntry,
        @Nullable Damage damage) {
    private static final int WINDOW_BYTES = 256 << 10;

    /** Behind the last entry of a whole index lie few headers, however large their batches are. */
    private static final int HEADERS_WINDOW_BYTES = 1 << 10;

    /** Receives each batch that was checked. */
    public interface Listener {
        /** The walk is at the checked batch. */
        void checked(BatchWalk walk);
    }

    /** The same result with an end that is known from elsewhere. */
    public SegmentLoad endingAt(BatchBoundary knownEnd) {
        return new SegmentLoad(index, knownEnd, maxTimestamp, bytesSinceEntry, damage);
    }

    /** Builds the index of a sealed segment from its headers, up to the first invalid one. */
    public static SegmentLoad headersOnly(
            FileStore store, SegmentFiles files, StoreFile file, BatchBoundary end)
            throws IOException {
        BatchBoundary first = new BatchBoundary(files.baseOffset(), 0);
        SegmentLoad load =
                walk(
                        file,
                        SegmentIndex.empty(store, files),
                        first,
                        end.position(),
                        Integer.MAX_VALUE,
                        LogConfig.DEFAULT,
                        walk -> {});
        load.index.seal(end, load.maxTimestamp);
        return load;
    }

    /**
     * Walks a segment's file from the last entry of an index on, adding entries.
     *
     * @param index trusted entries of the part before
     * @param first the segment's first boundary
     * @param size bytes of the file
     * @param checkFrom position from which checksums are checked
     */
    public static SegmentLoad walk(
            StoreFile file,
            SegmentIndex index,
            BatchBoundary first,
            int size,
            int checkFrom,
            LogConfig config,
            Listener listener)
            throws IOException {
        BatchBoundary from = index.last(first);
        long maxTimestamp = index.timestampBeforeLast();
        int sinceEntry = 0;
        BatchBoundary end = from;
        Damage damage = null;
        int wanted = size - from.position();
        boolean fewHeaders = index.count() > 0 && checkFrom >= size && wanted <= WINDOW_BYTES;
        ByteBuffer window =
                ByteBuffer.allocate(
                        Math.clamp(wanted, 64, fewHeaders ? HEADERS_WINDOW_BYTES : WINDOW_BYTES));
        BatchWalk walk = new BatchWalk(file, index.files().log(), from, size, window);
        try {
            while (walk.next()) {
                if (walk.position() >= checkFrom) {
                    walk.checkCrc();
                    listener.checked(walk);
                }
                if (sinceEntry >= config.indexIntervalBytes()) {
                    index.add(new BatchBoundary(walk.baseOffset(), walk.position()), maxTimestamp);
                    sinceEntry = 0;
                }
                maxTimestamp = Math.max(maxTimestamp, walk.maxTimestamp());
                sinceEntry += walk.endPosition() - walk.position();
                end = walk.after();
            }
        } catch (CorruptBatchException e) {
            damage = e.damage();
        }
        return new SegmentLoad(index, end, maxTimestamp, sinceEntry, damage);
    }
}
