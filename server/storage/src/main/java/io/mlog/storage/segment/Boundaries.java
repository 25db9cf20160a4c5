package io.mlog.storage.segment;

import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Recent boundaries of a segment, where reads and flushes ended: the next reads will begin and end
 * there. Any thread; new boundaries replace old ones.
 */
public final class Boundaries {
    private static final int SLOTS = 16;

    /** Null while empty, as it is for most closed segments. */
    private volatile @Nullable AtomicReferenceArray<@Nullable BatchBoundary> slots;

    @Nullable BatchBoundary at(long offset) {
        var present = slots;
        BatchBoundary boundary = present == null ? null : present.get(slot(offset));
        return boundary != null && boundary.offset() == offset ? boundary : null;
    }

    public void remember(BatchBoundary boundary) {
        var present = slots;
        if (present == null) {
            present = new AtomicReferenceArray<@Nullable BatchBoundary>(SLOTS);
            slots = present;
        }
        present.setRelease(slot(boundary.offset()), boundary);
    }

    void clear() {
        slots = null;
    }

    private static int slot(long offset) {
        return (int) ((offset * 0x9E37_79B9_7F4A_7C15L) >>> 60);
    }
}
