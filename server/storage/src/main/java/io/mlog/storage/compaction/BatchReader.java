package io.mlog.storage.compaction;

import io.mlog.model.MlogException;
import io.mlog.records.BatchHeader;
import io.mlog.storage.segment.BatchBoundary;
import io.mlog.storage.segment.BatchWalk;
import io.mlog.storage.segment.CorruptBatchException;
import io.mlog.storage.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Reads a held, closed segment for a compaction: one whole batch at a time, with its checksum
 * checked. One thread.
 */
final class BatchReader {
    private static final ByteBuffer NONE = ByteBuffer.allocate(0);

    private final Segment segment;
    private final BatchWalk walk;
    private final CompactionMemory memory;
    private ByteBuffer batch = NONE;

    BatchReader(Segment segment, BatchBoundary from, CompactionMemory memory) {
        this.segment = segment;
        this.memory = memory;
        this.walk =
                new BatchWalk(
                        segment.file(),
                        segment.path(),
                        from,
                        segment.end().position(),
                        memory.window());
    }

    /** Goes to the next batch; false at the end. */
    boolean next() throws IOException, CorruptBatchException, UncleanableException {
        batch = NONE;
        memory.trim();
        if (!walk.next()) {
            return false;
        }
        walk.checkCrc();
        try {
            batch = memory.batch(walk.sizeBytes());
        } catch (MlogException noMemory) {
            throw DirtyKeys.unreadable(segment, this, noMemory);
        }
        walk.copyTo(batch);
        batch.flip();
        return true;
    }

    /** The present batch from 0 to the limit, on the heap; good until the next step. */
    ByteBuffer batch() {
        return batch;
    }

    /** Whether the batch has records whose keys can be read. */
    boolean hasRecords() {
        return BatchHeader.recordCount(batch, 0) > 0 && !BatchHeader.control(batch, 0);
    }

    long baseOffset() {
        return walk.baseOffset();
    }

    long nextOffset() {
        return walk.nextOffset();
    }

    int position() {
        return walk.position();
    }
}
