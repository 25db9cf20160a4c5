package io.mlog.broker.net;

import io.mlog.services.MemoryBudget;
import io.mlog.services.MemoryKind;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * The payload of a large response, written in pieces outside the heap. It counts against {@link
 * MemoryKind#RESPONSE_BUFFERS} until it is sent or discarded. One thread at a time.
 */
final class EncodedResponse extends OutputStream {
    private static final int PIECE_BYTES = 64 << 10;

    private final ByteBufAllocator allocator;
    private final MemoryBudget budget;
    private final List<ByteBuf> pieces = new ArrayList<>();
    private int sizeBytes;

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
            pieces.add(allocator.directBuffer(PIECE_BYTES, PIECE_BYTES));
            budget.add(MemoryKind.RESPONSE_BUFFERS, PIECE_BYTES);
        }
        return pieces.getLast();
    }

    int sizeBytes() {
        return sizeBytes;
    }

    /** The caller takes over the buffers, and counts them from now on. */
    List<ByteBuf> handOver() {
        List<ByteBuf> all = List.copyOf(pieces);
        pieces.clear();
        budget.add(MemoryKind.RESPONSE_BUFFERS, -(long) all.size() * PIECE_BYTES);
        return all;
    }

    /** Idempotent. */
    void discard() {
        handOver().forEach(ByteBuf::release);
    }
}
