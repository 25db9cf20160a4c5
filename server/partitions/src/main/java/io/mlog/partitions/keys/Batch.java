package io.mlog.partitions.keys;

import io.mlog.records.AbortedBatches;
import io.mlog.records.BatchHeader;
import java.nio.ByteBuffer;

/** A batch with a valid checksum, at index {@code at} of a buffer. */
record Batch(ByteBuffer bytes, int at, State state) {
    enum State {
        /** Not transactional, or committed by its transaction. */
        VISIBLE,
        /** A transaction marker, or aborted. */
        HIDDEN,
        /** Transactional, and not below the last stable offset. */
        UNDECIDED
    }

    /** Finds the state. {@code aborted} must have been read after the last stable offset. */
    static Batch of(ByteBuffer bytes, int at, long lastStableOffset, AbortedBatches aborted) {
        if (BatchHeader.control(bytes, at)) {
            return new Batch(bytes, at, State.HIDDEN);
        }
        if (BatchHeader.transactional(bytes, at)
                && BatchHeader.lastOffset(bytes, at) >= lastStableOffset) {
            return new Batch(bytes, at, State.UNDECIDED);
        }
        return new Batch(bytes, at, aborted.contains(bytes, at) ? State.HIDDEN : State.VISIBLE);
    }

    long baseOffset() {
        return BatchHeader.baseOffset(bytes, at);
    }

    long endOffset() {
        return BatchHeader.lastOffset(bytes, at) + 1;
    }

    int sizeBytes() {
        return BatchHeader.sizeBytes(bytes, at);
    }
}
