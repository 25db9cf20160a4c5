package io.mlog.storage.segment;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Windows for {@link BatchWalk}s: a few direct buffers kept for reuse. When all are in use a new
 * one is made; a returned buffer is dropped when enough are kept. Any thread.
 */
public final class ScanBuffers {
    /** Large enough for one index interval and a header, and for a whole file system block. */
    public static final int BYTES = 16 << 10;

    private static final int LONG_WALK_BYTES = 256 << 10;
    private static final int KEPT = 8;

    private final AtomicReferenceArray<@Nullable ByteBuffer> rack =
            new AtomicReferenceArray<>(KEPT);

    /** A window for a walk over so many bytes: a long walk gets a larger one, which is not kept. */
    public ByteBuffer take(int walkedBytes) {
        return walkedBytes <= LONG_WALK_BYTES ? take() : ByteBuffer.allocate(LONG_WALK_BYTES);
    }

    ByteBuffer take() {
        for (int i = 0; i < KEPT; i++) {
            ByteBuffer buffer = rack.get(i);
            if (buffer != null && rack.compareAndSet(i, buffer, null)) {
                return buffer;
            }
        }
        return ByteBuffer.allocateDirect(BYTES);
    }

    public void giveBack(ByteBuffer buffer) {
        for (int i = 0; i < KEPT && buffer.isDirect(); i++) {
            if (rack.get(i) == null && rack.compareAndSet(i, null, buffer)) {
                return;
            }
        }
    }
}
