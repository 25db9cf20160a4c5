package io.mlog.storage.segment;

import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * Recent boundaries of a segment, where reads and flushes ended: the next reads will begin and end
 * there. Any thread; new boundaries replace old ones.
 */
public final class Boundaries {
    private static final int SLOTS = 16;

    /**
     * Null while empty, as it is for most closed segments. A slot has the low 32 bits of an offset,
     * which are unique in a segment, and the position plus 1. Objects would live just long enough
     * for the garbage collector to copy them.
     */
    private volatile @Nullable AtomicLongArray slots;

    /** The boundary at an offset of this segment, if it is known. */
    @Nullable BatchBoundary at(long offset) {
        AtomicLongArray present = slots;
        long known = present == null ? 0 : present.get(slot(offset));
        return known != 0 && (int) (known >>> Integer.SIZE) == (int) offset
                ? new BatchBoundary(offset, (int) known - 1)
                : null;
    }

    public void remember(BatchBoundary boundary) {
        AtomicLongArray present = slots;
        if (present == null) {
            present = new AtomicLongArray(SLOTS);
            slots = present;
        }
        present.setRelease(
                slot(boundary.offset()),
                (boundary.offset() << Integer.SIZE) | (boundary.position() + 1L));
    }

    void clear() {
        slots = null;
    }

    private static int slot(long offset) {
        return (int) ((offset * 0x9E37_79B9_7F4A_7C15L) >>> 60);
    }
}
