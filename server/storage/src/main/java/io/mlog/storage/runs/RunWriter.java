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
        long[] starts = new long[slices.size()];
        int open = 0;
        for (RunView.Slice slice : slices) {
            cursors[open] = new RunCursor(slice.run());
            starts[open] = Math.max(fromOffset, slice.startOffset());
            open += cursors[open].next() ? 1 : 0;
        }
        while (open > 0) {
            // Among equal sort keys, the first cursor has the lowest offset.
            int least = 0;
            long leastKey = cursors[0].sortKey();
            for (int i = 1; i < open; i++) {
                long sortKey = cursors[i].sortKey();
                least = sortKey < leastKey ? i : least;
                leastKey = Math.min(leastKey, sortKey);
            }
            RunCursor cursor = cursors[least];
            if (cursor.offset() >= starts[least]) {
                add(leastKey, cursor.offset());
            }
            if (!cursor.next()) {
                open--;
                System.arraycopy(cursors, least + 1, cursors, least, open - least);
                System.arraycopy(starts, least + 1, starts, least, open - least);
            }
        }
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
