package io.mlog.storage.compaction;

import io.mlog.storage.segment.Segment;
import java.io.IOException;

/**
 * Hands a compaction's new segment to the disk while it is written. One fsync of the whole segment
 * would delay every other fsync on the disk. One use, one thread; blocks.
 */
final class OutputWriteback {
    private static final int PIECE_BYTES = 256 << 10;

    /** Where a writeback cannot be started, the segment is fsynced after this many bytes. */
    private static final int FSYNC_BYTES = 8 << 20;

    private final Segment target;
    private int seenEnd;
    private int startedEnd;
    private int syncedEnd;

    OutputWriteback(Segment target) {
        this.target = target;
    }

    /**
     * Follows the end of the segment, and catches up at twice the speed of the writes.
     *
     * @param kept false while the segment equals its source, since it would then be deleted without
     *     ever reaching the disk
     */
    void advance(boolean kept) throws IOException {
        int end = target.end().position() & -PIECE_BYTES;
        int bytes = (int) Math.min(end - startedEnd, 2L * (end - seenEnd));
        seenEnd = end;
        if (!kept || bytes == 0) {
            return;
        }
        if (!target.file().startWriteback(startedEnd, bytes) && end - syncedEnd >= FSYNC_BYTES) {
            target.fsync();
            syncedEnd = end;
        }
        startedEnd += bytes;
    }
}
