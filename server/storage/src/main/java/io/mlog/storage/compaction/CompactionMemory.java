package io.mlog.storage.compaction;

import io.mlog.records.RawRecords;
import io.mlog.records.RecordsCheck;
import io.mlog.records.RewrittenBatch;
import io.mlog.records.Room;
import java.nio.ByteBuffer;

/**
 * The memory of a compaction: the table of keys, and buffers to read and write. All logs of a
 * broker share one, which is released when there is nothing left to compact. Owned by the thread
 * that compacts.
 */
public final class CompactionMemory {
    private static final int WINDOW_BYTES = 256 << 10;

    private final KeyOffsets keys;
    private final ByteBuffer window = ByteBuffer.allocateDirect(WINDOW_BYTES);
    private final ByteBuffer output = ByteBuffer.allocateDirect(WINDOW_BYTES);
    private final ByteBuffer smallBatch = ByteBuffer.allocate(WINDOW_BYTES);
    private final RewrittenBatch rewritten;
    private final Room room;

    /**
     * @param keyBytes most memory for the table of keys, 24 bytes each
     * @param room for the batch that is being compacted
     */
    public CompactionMemory(long keyBytes, Room room) {
        this.room = room;
        rewritten = new RewrittenBatch(room);
        keys = new KeyOffsets(keyBytes);
    }

    KeyOffsets keys() {
        return keys;
    }

    /** Buffer for bytes read from the log. */
    ByteBuffer window() {
        return window;
    }

    /** Buffer for batches to be written. */
    ByteBuffer output() {
        return output;
    }

    RewrittenBatch rewritten() {
        return rewritten;
    }

    /** Walks the records of the present batch. */
    RawRecords records(ByteBuffer batch) {
        return RawRecords.open(batch, 0, RecordsCheck.MAX_DECOMPRESSED_BYTES, room);
    }

    /**
     * An empty buffer on the heap for the next batch, of {@code size} bytes.
     *
     * @throws io.mlog.model.MlogException as {@link Room#take}
     */
    ByteBuffer batch(int size) {
        if (size <= smallBatch.capacity()) {
            return smallBatch.clear();
        }
        room.take(size);
        return ByteBuffer.allocate(size);
    }

    /** Releases the memory of the present batch. */
    void trim() {
        rewritten.begin(smallBatch, 0);
        room.giveBackAll();
    }
}
