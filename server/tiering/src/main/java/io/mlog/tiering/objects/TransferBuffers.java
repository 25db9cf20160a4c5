package io.mlog.tiering.objects;

import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/**
 * Direct buffers through which objects are streamed. There is at most one for each transferring
 * thread.
 */
public final class TransferBuffers {
    private final Queue<ByteBuffer> free = new ConcurrentLinkedQueue<>();
    private final Supplier<ByteBuffer> allocate;

    /** A buffer of this size stays in the CPU's cache between its checksum and its copy. */
    public static final int BYTES = 256 << 10;

    public TransferBuffers(Supplier<ByteBuffer> allocate) {
        this.allocate = allocate;
    }

    public ByteBuffer take() {
        ByteBuffer buffer = free.poll();
        return buffer == null ? allocate.get() : buffer;
    }

    public void giveBack(ByteBuffer buffer) {
        free.add(buffer);
    }
}
