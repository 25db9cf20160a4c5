package io.mlog.storage.journal;

import io.mlog.storage.file.AppendBuffer;
import io.mlog.storage.file.BufferedFile;

/**
 * Writes buffered appends to their segments in the background, and decides whether more may be
 * buffered. The number of writes in a second is limited, so the more logs are active, the more
 * appends each write combines. Belongs to the thread of the {@link JournalCheckpointer}; blocks.
 */
final class BufferWriter {
    private static final long PERIOD_MS = 100;
    private static final int FILES_PER_STEP = 40;

    // A few records in each of many files, as after the creation of a large topic, are not worth a
    // write yet. They wait, so that the requests of such a burst get the CPU first.
    private static final int SPARSE_BYTES_PER_FILE = 4096;
    private static final long SPARSE_WAIT_MS = 5000;

    /** The buffer gives up its pages after this long without an append. */
    private static final long UNUSED_MS = 5000;

    private final Journal journal;
    private final AppendBuffer buffer;
    private final AppendBuffer.Memory memory;
    private final long minFreeBytes;

    private long dueMs = Long.MIN_VALUE;
    private long fewFilesAtMs;
    private long lastEnd;
    private long lastAppendMs;
    private boolean resting = true;
    private boolean hasSpace;
    private boolean failing;

    /**
     * Writes nothing yet.
     *
     * @param minFreeBytes with less free space, nothing stays buffered, so that the appends are
     *     written while they still fit
     */
    BufferWriter(
            Journal journal, AppendBuffer buffer, AppendBuffer.Memory memory, long minFreeBytes) {
        this.journal = journal;
        this.buffer = buffer;
        this.memory = memory;
        this.minFreeBytes = minFreeBytes;
    }

    /** Writes some files if that is due, and returns the time in ms until the next step. */
    long step(long nowMs) {
        boolean due = nowMs >= dueMs;
        if (due) {
            dueMs = nowMs + PERIOD_MS;
            hasSpace = journal.hasFreeBytes(minFreeBytes);
        }
        if (resting || buffer.unwrittenFiles() <= FILES_PER_STEP) {
            fewFilesAtMs = nowMs;
        }
        // After a rest, the first append has only just arrived.
        if ((due && !resting && !waitsForMore(nowMs)) || isUrgent()) {
            failing = false;
            for (BufferedFile file : buffer.oldestFiles(FILES_PER_STEP)) {
                failing |= !file.tryWriteBuffered();
            }
        }
        buffer.deferWrites(hasSpace && !failing && !memory.isShort());
        boolean appended = buffer.end() != lastEnd;
        if (appended && due) {
            lastEnd = buffer.end();
            lastAppendMs = nowMs;
        }
        if (memory.isShort() || (!appended && nowMs - lastAppendMs >= UNUSED_MS)) {
            buffer.shrink();
        }
        resting = !appended && !failing && buffer.tryGoIdle();
        if (resting) {
            return JournalCheckpointer.IDLE;
        }
        return isUrgent() ? 0 : dueMs - nowMs;
    }

    private boolean waitsForMore(long nowMs) {
        int files = buffer.unwrittenFiles();
        return files > FILES_PER_STEP
                && !failing
                && nowMs - fewFilesAtMs < SPARSE_WAIT_MS
                && buffer.unwrittenBytes() < (long) files * SPARSE_BYTES_PER_FILE;
    }

    /** A failed write is repeated only in the next period. */
    private boolean isUrgent() {
        return !failing
                && (buffer.isNearlyFull()
                        || ((!hasSpace || memory.isShort()) && buffer.unwrittenFiles() > 0));
    }
}
