package io.mlog.storage.runs;

import io.mlog.storage.file.StoreFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/** Writes the blocks of a new {@link Run}. One use, one thread; blocks. */
final class RunWriter {
    private final StoreFile file;
    private final long endOffset;
    private final ByteBuffer window = ByteBuffer.allocate(RunCursor.WINDOW_BYTES);
    private long writtenBlocks;
    private long entries;
    private int at;

    RunWriter(StoreFile file, long endOffset) {
        this.file = file;
        this.endOffset = endOffset;
    }

    void addAll(Entries sorted) throws IOException {
        for (int i = 0; i < sorted.size(); i++) {
            add(sorted.sortKey(i), sorted.offset(i));
        }
    }

    /** Adds the entries of adjacent slices, without those below {@code fromOffset}. */
    void merge(List<RunView.Slice> slices, long fromOffset) throws IOException {
        RunCursor[] cursors = new RunCursor[slices.size()];
        long[] sortKeys = new long[slices.size()];
        int open = 0;
        for (RunView.Slice slice : slices) {
            RunCursor cursor =
                    new RunCursor(slice.run(), Math.max(fromOffset, slice.startOffset()));
            if (cursor.next()) {
                cursors[open] = cursor;
                sortKeys[open++] = cursor.sortKey();
            }
        }
        while (open > 0) {
            int least = firstLeast(sortKeys, open);
            RunCursor cursor = cursors[least];
            add(cursor.sortKey(), cursor.offset());
            if (cursor.next()) {
                sortKeys[least] = cursor.sortKey();
            } else {
                open--;
                System.arraycopy(cursors, least + 1, cursors, least, open - least);
                System.arraycopy(sortKeys, least + 1, sortKeys, least, open - least);
            }
        }
    }

    /**
     * Among equal sort keys, the first has the lowest offset. The loop has no branch on the keys,
     * because a CPU cannot predict the order of hashes.
     */
    private static int firstLeast(long[] sortKeys, int count) {
        long leastKey = sortKeys[0];
        long least = 0;
        for (int i = 1; i < count; i++) {
            long sortKey = sortKeys[i];
            long difference = sortKey - leastKey;
            // All ones if the key is less, also if the subtraction has overflowed.
            long less = (difference ^ ((sortKey ^ leastKey) & (difference ^ sortKey))) >> 63;
            least += (i - least) & less;
            leastKey += difference & less;
        }
        return (int) least;
    }

    private void add(long sortKey, long offset) throws IOException {
        window.putLong(at, sortKey).putLong(at + Long.BYTES, offset);
        at += Run.ENTRY_BYTES;
        entries++;
        if (at % Run.BLOCK_BYTES == Run.BLOCK_ENTRIES * Run.ENTRY_BYTES) {
            at += Run.ENTRY_BYTES;
            if (at == window.capacity()) {
                writeWindow();
            }
        }
    }

    /** Writes the last block, and returns the number of entries. */
    long finish() throws IOException {
        int end = Math.ceilDiv(at, Run.BLOCK_BYTES) * Run.BLOCK_BYTES;
        Arrays.fill(window.array(), at, end, (byte) 0);
        at = end;
        writeWindow();
        return entries;
    }

    private void writeWindow() throws IOException {
        long position = Run.positionOf(writtenBlocks);
        for (int block = 0; block < at; block += Run.BLOCK_BYTES) {
            Run.finishBlock(window, block, writtenBlocks++, endOffset);
        }
        if (at > 0) {
            file.write(window.slice(0, at), position);
        }
        at = 0;
    }
}
