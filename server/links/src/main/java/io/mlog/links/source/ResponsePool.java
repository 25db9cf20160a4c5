package io.mlog.links.source;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.records.Room;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.memory.MemoryPool;
import org.jspecify.annotations.Nullable;

/**
 * The memory of one client's responses. An ordinary response counts as {@link MemoryKind#WORK}
 * while it arrives, must fit into that share, and never waits. A response with records belongs to
 * the caller's {@link Room} instead, and may be larger. Owned by the thread that uses the client.
 */
final class ResponsePool implements MemoryPool {
    /** The JDK reads a larger heap buffer through a new direct buffer of the same size. */
    private static final int CACHED_BUFFER_BYTES = 2 << 20;

    private final MemoryBudget memory;
    private @Nullable Room room;
    private @Nullable ByteBuffer inRoom;
    private long offHeapBytes;
    private @Nullable MlogException rejection;

    ResponsePool(MemoryBudget memory) {
        this.memory = memory;
    }

    /** Precedes a request on an established connection. */
    void begin(@Nullable Room forResponse) {
        room = forResponse;
        rejection = null;
    }

    /** Follows the request, after its connection was closed if it has failed. */
    void end() {
        if (room != null) {
            room.giveBackOffHeap(offHeapBytes);
        }
        offHeapBytes = 0;
        room = null;
        inRoom = null;
    }

    /** Why the response was not read. Kafka's client reports only a closed connection. */
    Optional<MlogException> rejection() {
        return Optional.ofNullable(rejection);
    }

    @Override
    public ByteBuffer tryAllocate(int bytes) {
        try {
            return room == null ? allocateInShare(bytes) : allocateIn(room, bytes);
        } catch (MlogException shortage) {
            rejection =
                    new MlogException(
                            shortage.code(),
                            "this broker has no memory for a response of %d bytes from the source: give the broker more memory, and raise MLOG_HEAP"
                                    .formatted(bytes));
            throw rejection;
        }
    }

    private ByteBuffer allocateInShare(int bytes) {
        if (bytes > size()) {
            throw new MlogException(ErrorCode.MESSAGE_TOO_LARGE, "the share is too small");
        }
        memory.add(MemoryKind.WORK, bytes);
        return ByteBuffer.allocate(bytes);
    }

    private ByteBuffer allocateIn(Room owner, int bytes) {
        owner.take(bytes);
        if (bytes > CACHED_BUFFER_BYTES) {
            owner.takeOffHeap(bytes, offHeapBytes);
            offHeapBytes += bytes;
        }
        inRoom = ByteBuffer.allocate(bytes);
        return inRoom;
    }

    @Override
    public void release(ByteBuffer buffer) {
        if (inRoom == null) {
            memory.add(MemoryKind.WORK, -buffer.capacity());
        }
    }

    @Override
    public long size() {
        return memory.shareBytes(MemoryKind.WORK);
    }

    @Override
    public long availableMemory() {
        return size();
    }

    @Override
    public boolean isOutOfMemory() {
        return false;
    }
}
