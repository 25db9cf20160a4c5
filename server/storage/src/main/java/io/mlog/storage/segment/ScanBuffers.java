package io.mlog.storage.segment;

import io.mlog.records.Room;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;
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

    private final AtomicReferenceArray<@Nullable ByteBuffer> small = new AtomicReferenceArray<>(8);
    private final AtomicReferenceArray<@Nullable ByteBuffer> large = new AtomicReferenceArray<>(2);
    private final AtomicInteger largeBuffers = new AtomicInteger();

    /**
     * A window for a walk that reads so many bytes. A long walk needs fewer system calls with a
     * large one, which is on the heap if the kept ones are in use.
     */
    public ByteBuffer take(int walkedBytes) {
        if (walkedBytes <= LONG_WALK_BYTES) {
            return take();
        }
        return takeLarge(LONG_WALK_BYTES);
    }

    /** A window for a whole batch. The memory of a very large one is taken from {@code room}. */
    ByteBuffer takeWhole(int batchBytes, Room room) {
        if (batchBytes > LONG_WALK_BYTES) {
            room.take(batchBytes);
            return ByteBuffer.allocate(batchBytes);
        }
        return batchBytes <= BYTES ? take() : takeLarge(batchBytes);
    }

    private ByteBuffer takeLarge(int heapBytes) {
        ByteBuffer kept = takeFrom(large);
        if (kept != null) {
            return kept;
        }
        return largeBuffers.getAndUpdate(count -> Math.min(large.length(), count + 1))
                        < large.length()
                ? ByteBuffer.allocateDirect(LONG_WALK_BYTES)
                : ByteBuffer.allocate(heapBytes);
    }

    ByteBuffer take() {
        ByteBuffer kept = takeFrom(small);
        return kept != null ? kept : ByteBuffer.allocateDirect(BYTES);
    }

    private static @Nullable ByteBuffer takeFrom(AtomicReferenceArray<@Nullable ByteBuffer> rack) {
        for (int i = 0; i < rack.length(); i++) {
            ByteBuffer buffer = rack.get(i);
            if (buffer != null && rack.compareAndSet(i, buffer, null)) {
                return buffer;
            }
        }
        return null;
    }

    public void giveBack(ByteBuffer buffer) {
        var rack = buffer.capacity() == BYTES ? small : large;
        for (int i = 0; i < rack.length() && buffer.isDirect(); i++) {
            if (rack.get(i) == null && rack.compareAndSet(i, null, buffer)) {
                return;
            }
        }
    }
}
