package io.mlog.broker.net;

import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The payload of a large response, written in pieces outside the heap. It counts against {@link
 * MemoryKind#RESPONSE_BUFFERS} until it is sent or discarded. Writing throws the error of {@link
 * io.mlog.services.memory.BufferMemory#shortage} if there is no room. One thread at a time.
 */
final class EncodedResponse extends OutputStream {
    private static final int PIECE_BYTES = 64 << 10;

    /**
     * After so many bytes, pieces have this size. It is above the launcher's mmap threshold, so
     * neither Netty nor the C library keeps their memory.
     */
    private static final int LARGE_PIECE_BYTES = 9 << 20;

    private final ByteBufAllocator allocator;
    private final MemoryBudget budget;
    private final List<ByteBuf> pieces = new ArrayList<>();
    private int sizeBytes;
    private long countedBytes;

    EncodedResponse(ByteBufAllocator allocator, MemoryBudget budget) {
        this.allocator = allocator;
        this.budget = budget;
    }

    @Override
    public void write(int b) {
        writable().writeByte(b);
        sizeBytes++;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        for (int done = 0; done < length; ) {
            ByteBuf piece = writable();
            int count = Math.min(length - done, piece.writableBytes());
            piece.writeBytes(bytes, offset + done, count);
            done += count;
        }
        sizeBytes += length;
    }

    private ByteBuf writable() {
        if (pieces.isEmpty() || !pieces.getLast().isWritable()) {
            int bytes = countedBytes < LARGE_PIECE_BYTES ? PIECE_BYTES : LARGE_PIECE_BYTES;
            if (!budget.buffers().tryAddResponse(bytes)) {
                throw budget.buffers().shortage("the response", countedBytes);
            }
            countedBytes += bytes;
            pieces.add(allocator.directBuffer(bytes, bytes));
        }
        return pieces.getLast();
    }

    int sizeBytes() {
        return sizeBytes;
    }

    /** Passes on the buffers. They stay counted until {@link #discard}. */
    void handOver(Consumer<ByteBuf> owner) {
        pieces.forEach(owner);
        pieces.clear();
    }

    /** Idempotent. */
    void discard() {
        handOver(ByteBuf::release);
        budget.add(MemoryKind.RESPONSE_BUFFERS, -countedBytes);
        countedBytes = 0;
    }
}
