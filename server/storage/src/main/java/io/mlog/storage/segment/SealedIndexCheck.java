package io.mlog.storage.segment;

import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.file.UnreadableFileException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;

/**
 * A quick look at a sealed segment's index files: the sizes must match, and the last time entry
 * must name the segment's end and must not be older than the entry before it. Needs one small read,
 * so that a start costs little per segment; entries are checked against batches when they are used.
 *
 * @param maxTimestamp of the segment, when good
 */
public record SealedIndexCheck(boolean good, long maxTimestamp) {
    private static final SealedIndexCheck WRONG = new SealedIndexCheck(false, Long.MIN_VALUE);

    public static SealedIndexCheck of(FileStore store, SegmentFiles files, BatchBoundary end)
            throws IOException {
        try (StoreFile index = store.open(files.index(), FileStore.Open.READ);
                StoreFile times = store.open(files.timeIndex(), FileStore.Open.READ)) {
            long count = index.size() / IndexEntries.INDEX_BYTES;
            boolean whole =
                    index.size() == count * IndexEntries.INDEX_BYTES
                            && times.size() == (count + 1) * IndexEntries.TIME_INDEX_BYTES;
            if (!whole) {
                return WRONG;
            }
            int last = count == 0 ? 0 : IndexEntries.TIME_INDEX_BYTES;
            ByteBuffer tail = ByteBuffer.allocate(last + IndexEntries.TIME_INDEX_BYTES);
            times.read(tail, count * IndexEntries.TIME_INDEX_BYTES - last);
            boolean endsRight =
                    tail.getInt(last + 8) == end.offset() - files.baseOffset()
                            && tail.getLong(last) >= tail.getLong(0);
            return endsRight ? new SealedIndexCheck(true, tail.getLong(last)) : WRONG;
        } catch (NoSuchFileException | UnreadableFileException e) {
            return WRONG;
        }
    }
}
