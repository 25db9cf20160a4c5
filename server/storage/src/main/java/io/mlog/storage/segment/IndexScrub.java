package io.mlog.storage.segment;

import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.NoDescriptorException;
import io.mlog.storage.file.StoreFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Compares the index files of a segment with its batches, while the scrubber reads those in order.
 * One thread at a time; blocks.
 */
public final class IndexScrub implements SegmentLoad.Listener {
    private static final int WINDOW_ENTRIES = 128;

    private final FileStore store;
    private final Segment segment;

    /** Null for a closed segment. */
    private final @Nullable SegmentIndex active;

    /** The files of an active segment grow meanwhile, so only their first entries are checked. */
    private final long entryLimit;

    private ByteBuffer offsets = ByteBuffer.allocate(0);
    private ByteBuffer times = ByteBuffer.allocate(0);
    private long matched;
    private long maxTimestamp = Long.MIN_VALUE;
    private boolean exhausted;
    private boolean wrong;
    private boolean unknown;

    /** Checks nothing of a closed segment whose index files are not complete. */
    public IndexScrub(FileStore store, Segment segment) {
        this.store = store;
        this.segment = segment;
        this.active = segment.activeIndex();
        this.entryLimit =
                active == null ? Long.MAX_VALUE : active.persistedBefore(segment.end().position());
        this.unknown = active == null && !segment.hasCompleteIndexFiles();
    }

    @Override
    public void checked(BatchWalk walk) {
        if (hasEntry() && offsets.getInt(offsets.position() + 4) == walk.position()) {
            long relative = walk.baseOffset() - segment.baseOffset();
            wrong = offsets.getInt() != relative;
            offsets.getInt();
            wrong |= times.getLong() != maxTimestamp;
            wrong |= times.getInt() != relative;
            matched++;
        }
        maxTimestamp = Math.max(maxTimestamp, walk.maxTimestamp());
    }

    /** Rebuilds a wrong index in memory after the last batch, and returns whether it did. */
    public boolean finish() throws IOException {
        wrong |= hasEntry();
        if (active != null) {
            return (wrong || (!unknown && matched < entryLimit))
                    && segment.rebuildActiveIndex(active);
        }
        if (!wrong && !unknown) {
            try {
                SealedIndexCheck end = SealedIndexCheck.of(store, segment.files(), segment.end());
                wrong = !end.good() || end.maxTimestamp() != maxTimestamp;
            } catch (IOException failure) {
                failed(failure);
            }
        }
        if (wrong) {
            segment.rebuildIndex();
        }
        return wrong;
    }

    private boolean hasEntry() {
        if (matched >= entryLimit) {
            return false;
        }
        if (!wrong && !unknown && !exhausted && !offsets.hasRemaining()) {
            try {
                offsets = read(segment.files().index(), IndexEntries.INDEX_BYTES);
                times = read(segment.files().timeIndex(), IndexEntries.TIME_INDEX_BYTES);
                if (offsets.remaining() / IndexEntries.INDEX_BYTES >= entryLimit - matched) {
                    offsets.limit((int) (entryLimit - matched) * IndexEntries.INDEX_BYTES);
                }
                int entries = offsets.remaining() / IndexEntries.INDEX_BYTES;
                exhausted = entries < WINDOW_ENTRIES;
                wrong =
                        offsets.remaining() % IndexEntries.INDEX_BYTES != 0
                                || times.remaining() < entries * IndexEntries.TIME_INDEX_BYTES;
            } catch (IOException failure) {
                failed(failure);
            }
        }
        return !wrong && !unknown && offsets.hasRemaining();
    }

    private void failed(IOException failure) {
        unknown = failure instanceof NoDescriptorException;
        wrong = !unknown;
    }

    private ByteBuffer read(Path path, int entryBytes) throws IOException {
        try (StoreFile file = store.open(path, FileStore.Open.READ)) {
            long position = matched * entryBytes;
            ByteBuffer entries =
                    ByteBuffer.allocate(
                            Math.clamp(file.size() - position, 0, WINDOW_ENTRIES * entryBytes));
            file.read(entries, position);
            return entries.flip();
        }
    }
}
