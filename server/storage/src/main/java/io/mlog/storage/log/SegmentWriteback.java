package io.mlog.storage.log;

import io.mlog.storage.file.FileStore;
import io.mlog.storage.segment.Segment;

/** Decides which part of an active segment is written back before its fsync. Any thread. */
final class SegmentWriteback {
    /** A piece of this size delays a round of the journal by a fraction of a millisecond. */
    private static final int PIECE_BYTES = 128 << 10;

    /** The end of a segment that may not have reached the file yet. */
    private static final int RECENT_BYTES = 64 << 10;

    private SegmentWriteback() {}

    /** Whether the bytes between these positions complete a piece that is not flushed. */
    static boolean isDue(Segment active, int from, int to) {
        return from / PIECE_BYTES != to / PIECE_BYTES
                && to - active.flushedPosition() >= PIECE_BYTES;
    }

    /**
     * See {@link io.mlog.storage.journal.JournaledLog#startWriteback}. The range begins at the
     * flushed position each time, because the kernel skips clean pages at no cost.
     */
    static int start(Segment active, boolean toEnd) {
        if (!active.retain()) {
            return 0;
        }
        try {
            if (toEnd) {
                var _ = active.file().tryWriteBuffered(); // The flush reports a failure.
            }
            int from = active.flushedPosition();
            int end = active.end().position();
            int to = toEnd ? end : (end - RECENT_BYTES) & -FileStore.BLOCK_BYTES;
            return to > from && active.file().startWriteback(from, to - from) ? to - from : 0;
        } finally {
            active.release();
        }
    }
}
