package io.mlog.links.copy;

import io.mlog.model.MlogException;
import io.mlog.records.Room;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.WorkMemory;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.memory.MemoryPool;
import org.jspecify.annotations.Nullable;

/**
 * The memory of one connection's responses, which stay valid until {@link #releaseAll}. A response
 * that exceeds a fetch buffer counts as work on the heap. Owned by the fetcher's thread, which
 * waits here for memory.
 */
final class ResponseMemory implements MemoryPool {
    private static final int SMALL_BYTES = 16 << 10;
    private static final long WAIT_MS = 10_000;

    private final FetchBuffers buffers;
    private final WorkMemory work;
    private @Nullable ByteBuffer held;
    private long offHeapBytes;
    private @Nullable MlogException shortage;

    ResponseMemory(FetchBuffers buffers, MemoryBudget budget) {
        this.buffers = buffers;
        this.work = new WorkMemory(budget, WAIT_MS);
    }

    @Override
    public ByteBuffer tryAllocate(int bytes) {
        if (bytes > SMALL_BYTES && held == null) {
            // A larger response also takes a buffer, which limits the number of such responses.
            held = buffers.take();
            if (bytes <= held.capacity()) {
                return held.slice(0, bytes);
            }
        }
        try {
            work.take(bytes);
            if (bytes > buffers.bufferBytes()) {
                // The JDK reads and writes a heap buffer through a direct buffer of the same size.
                work.takeOffHeap(bytes, offHeapBytes);
                offHeapBytes += bytes;
            }
        } catch (MlogException e) {
            shortage =
                    new MlogException(
                            e.code(),
                            "this broker has no memory for a response of %d bytes from the source: give the broker more memory, and raise MLOG_HEAP"
                                    .formatted(bytes));
            throw shortage;
        }
        return ByteBuffer.allocate(bytes);
    }

    /** For further work on the current response. */
    Room room() {
        return work;
    }

    /** Why an allocation has failed. Kafka's client reports only a closed connection. */
    Optional<MlogException> shortage() {
        return Optional.ofNullable(shortage);
    }

    void releaseAll() {
        if (held != null) {
            buffers.giveBack(held);
            held = null;
        }
        work.giveBackAll();
        work.giveBackOffHeap(offHeapBytes);
        offHeapBytes = 0;
    }

    @Override
    public void release(ByteBuffer buffer) {}

    @Override
    public long size() {
        return Long.MAX_VALUE;
    }

    @Override
    public long availableMemory() {
        return Long.MAX_VALUE;
    }

    @Override
    public boolean isOutOfMemory() {
        return false;
    }
}
