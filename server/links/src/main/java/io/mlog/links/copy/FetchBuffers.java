package io.mlog.links.copy;

import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import java.nio.ByteBuffer;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;

/**
 * The buffers outside the heap into which all links of a broker receive records. They take at most
 * a quarter of the share for incoming requests. A fetcher holds one only from the first byte of a
 * response until the append, so any number of fetchers can share them. Thread-safe.
 */
final class FetchBuffers {
    /** Has room for Kafka's largest batch under its default settings. */
    private static final int MIN_BYTES = 5 << 18;

    private static final int MAX_BYTES = 8 << 20;

    private final MemoryBudget memory;
    private final int bufferBytes;
    private final Semaphore available;
    private final Deque<ByteBuffer> idle = new ConcurrentLinkedDeque<>();

    FetchBuffers(MemoryBudget memory) {
        long totalBytes = memory.shareBytes(MemoryKind.REQUEST_BUFFERS) / 4;
        this.memory = memory;
        this.bufferBytes = Math.clamp(totalBytes / 4, MIN_BYTES, MAX_BYTES);
        this.available = new Semaphore((int) Math.max(1, totalBytes / bufferBytes), true);
    }

    int bufferBytes() {
        return bufferBytes;
    }

    /** Waits for a buffer, in the order of the calls. Request timeouts bound the wait. */
    ByteBuffer take() {
        available.acquireUninterruptibly();
        ByteBuffer buffer = idle.pollFirst();
        if (buffer == null) {
            memory.add(MemoryKind.REQUEST_BUFFERS, bufferBytes);
            buffer = ByteBuffer.allocateDirect(bufferBytes);
        }
        return buffer;
    }

    void giveBack(ByteBuffer buffer) {
        idle.addFirst(buffer);
        available.release();
    }

    /** Leaves the idle buffers to the garbage collector. */
    void dropIdle() {
        while (idle.pollFirst() != null) {
            memory.add(MemoryKind.REQUEST_BUFFERS, -bufferBytes);
        }
    }
}
