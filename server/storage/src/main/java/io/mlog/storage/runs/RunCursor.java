package io.mlog.storage.runs;

import java.nio.ByteBuffer;

/** Reads the entries of a run in order. One thread; blocks. */
public final class RunCursor {
    /** The memory of one cursor. */
    static final int WINDOW_BYTES = 16 * Run.BLOCK_BYTES;

    private final Run run;
    private final long fromOffset;
    private final ByteBuffer window;
    private long remaining;
    private long nextBlock;
    private int at;
    private long sortKey;
    private long offset;

    /** Starts before the first entry, and skips the entries with lower offsets. */
    public RunCursor(Run run, long fromOffset) {
        this.run = run;
        this.fromOffset = fromOffset;
        this.remaining = run.header().entries();
        this.window = ByteBuffer.allocate((int) Math.min(WINDOW_BYTES, run.sizeBytes())).limit(0);
    }

    /** Moves to the next entry; false if there is none. */
    public boolean next() throws UnreadableRunException {
        while (remaining > 0) {
            advance();
            if (offset >= fromOffset) {
                return true;
            }
        }
        return false;
    }

    private void advance() throws UnreadableRunException {
        if (at == window.limit()) {
            load();
        }
        remaining--;
        sortKey = window.getLong(at);
        offset = window.getLong(at + Long.BYTES);
        at += Run.ENTRY_BYTES;
        if (at % Run.BLOCK_BYTES == Run.BLOCK_ENTRIES * Run.ENTRY_BYTES) {
            at += Run.ENTRY_BYTES; // The fields at a block's end have the size of an entry.
        }
    }

    private void load() throws UnreadableRunException {
        int blocks = (int) Math.min(window.capacity() / Run.BLOCK_BYTES, run.blocks() - nextBlock);
        run.read(nextBlock, window.clear().limit(blocks * Run.BLOCK_BYTES), null);
        nextBlock += blocks;
        at = 0;
    }

    public long sortKey() {
        return sortKey;
    }

    public long offset() {
        return offset;
    }
}
