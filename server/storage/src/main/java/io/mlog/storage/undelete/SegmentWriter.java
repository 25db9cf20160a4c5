package io.mlog.storage.undelete;

import io.mlog.records.BatchHeader;
import io.mlog.records.GapBatch;
import io.mlog.records.MarkerBatch;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.segment.SegmentFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes segments that make a closed directory one log without missing offsets. It takes all
 * batches of that log in offset order, and follows their transactions. One use, one thread; blocks.
 */
final class SegmentWriter implements Closeable {
    private static final int SEGMENT_BYTES = 1 << 30;

    private final FileStore store;
    private final Path directory;

    /** The producer epoch of each open transaction, by producer ID. */
    private final Map<Long, Short> open = new TreeMap<>();

    private long endOffset = -1;
    private int epoch;
    private long timestampMs;
    private @Nullable StoreFile file;
    private long baseOffset;
    private long position;

    SegmentWriter(FileStore store, Path directory) {
        this.store = store;
        this.directory = directory;
    }

    /** The offset after the last batch, or -1. */
    long endOffset() {
        return endOffset;
    }

    /** The producers whose transactions are open at the end. */
    Set<Long> openTransactions() {
        return open.keySet();
    }

    /** Takes the header of a batch that the directory already has. */
    void existing(ByteBuffer header) throws IOException {
        close();
        follow(header);
    }

    /** Skips corrupt batches that the directory already has. Readers get an error for them. */
    void corruptUpTo(long offset) throws IOException {
        close();
        endOffset = offset;
    }

    /** Writes one batch. Its leader epoch, which no checksum covers, is raised if it is too low. */
    void append(ByteBuffer batch) throws IOException {
        long base = BatchHeader.baseOffset(batch, 0);
        BatchHeader.assign(batch, 0, base, Math.max(epoch, BatchHeader.leaderEpoch(batch, 0)));
        if (position + batch.remaining() > SEGMENT_BYTES
                || BatchHeader.lastOffset(batch, 0) - baseOffset >= Integer.MAX_VALUE) {
            close();
        }
        StoreFile target = file;
        if (target == null) {
            target = store.open(new SegmentFiles(directory, base).log(), FileStore.Open.CREATE);
            file = target;
            baseOffset = base;
            position = 0;
        }
        target.write(batch.duplicate(), position);
        position += batch.remaining();
        follow(batch);
    }

    /** Writes a marker at the end. */
    void append(MarkerBatch marker) throws IOException {
        ByteBuffer batch = marker.encode(timestampMs).slice();
        BatchHeader.assign(batch, 0, endOffset, epoch);
        append(batch);
    }

    /**
     * Covers the missing offsets before {@code offset}. They may have had abort markers, without
     * which a producer's next commit would expose aborted records. So every open transaction is
     * aborted there.
     *
     * @return false, without writing anything, if too few offsets are missing for these markers
     */
    boolean fillUpTo(long offset) throws IOException {
        if (endOffset < 0 || endOffset >= offset) {
            return true;
        }
        if (open.size() > offset - endOffset) {
            return false;
        }
        for (var each : new TreeMap<>(open).entrySet()) {
            append(new MarkerBatch(each.getKey(), each.getValue(), false, 0));
        }
        while (endOffset < offset) {
            ByteBuffer gap = ByteBuffer.allocate(BatchHeader.SIZE);
            int offsets = (int) Math.min(offset - endOffset, Integer.MAX_VALUE - 1);
            GapBatch.put(gap, 0, endOffset, offsets, epoch);
            append(gap);
        }
        return true;
    }

    private void follow(ByteBuffer header) {
        long producer = BatchHeader.producerId(header, 0);
        if (BatchHeader.control(header, 0)) {
            open.remove(producer);
        } else if (BatchHeader.transactional(header, 0)) {
            open.put(producer, BatchHeader.producerEpoch(header, 0));
        }
        endOffset = BatchHeader.lastOffset(header, 0) + 1;
        epoch = BatchHeader.leaderEpoch(header, 0);
        timestampMs = Math.max(timestampMs, BatchHeader.maxTimestamp(header, 0));
    }

    /** Fsyncs and closes the segment that is being written. The caller syncs the directory. */
    @Override
    public void close() throws IOException {
        try (StoreFile written = file) {
            file = null;
            if (written != null) {
                written.force();
            }
        }
    }
}
