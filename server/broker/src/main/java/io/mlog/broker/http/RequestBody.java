package io.mlog.broker.http;

import io.mlog.services.memory.MemoryQueue;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The body of a request, outside the heap. A large body reserves its whole length at once, so that
 * partly received bodies never wait for each other. Owned by the connection's event loop.
 */
final class RequestBody {
    /**
     * A body of this size needs no reservation. Of a larger one, the bytes of one socket read (up
     * to 64 KiB) can arrive before reading pauses; the budget does not count those.
     */
    static final int SMALL_BYTES = 4 << 10;

    private final ByteBuf bytes;
    private final int maxBytes;
    private final boolean chunked;
    private final long declaredBytes;
    private MemoryQueue.@Nullable Lease lease;
    private boolean reserved;
    private boolean released;
    private long receivedBytes;

    RequestBody(HttpRequest request, int maxBytes, ByteBufAllocator allocator) {
        boolean valid = request.decoderResult().isSuccess();
        this.maxBytes = maxBytes;
        this.chunked = HttpUtil.isTransferEncodingChunked(request);
        this.declaredBytes = valid && !chunked ? HttpUtil.getContentLength(request, 0L) : 0;
        this.bytes = allocator.directBuffer(0, maxBytes);
    }

    /** Keeps the bytes, unless the body is released or too large. */
    void add(ByteBuf content) {
        receivedBytes += content.readableBytes();
        if (!released && !isTooLarge()) {
            bytes.writeBytes(content);
        }
    }

    long receivedBytes() {
        return receivedBytes;
    }

    boolean isTooLarge() {
        return Math.max(declaredBytes, receivedBytes) > maxBytes;
    }

    boolean isDeclaredEmpty() {
        return !chunked && declaredBytes == 0;
    }

    /** Whether the headers promise that the body is small. */
    boolean isDeclaredSmall() {
        return !chunked && declaredBytes <= SMALL_BYTES;
    }

    boolean needsReservation() {
        return !reserved && Math.max(declaredBytes, receivedBytes) > SMALL_BYTES;
    }

    /** Requests the memory; call {@link #reserved} when the future has completed. */
    CompletableFuture<Void> reserve(MemoryQueue queue, String owner, boolean complete) {
        lease = queue.request(owner, complete ? receivedBytes : chunked ? maxBytes : declaredBytes);
        return lease.granted();
    }

    boolean isReserved() {
        return reserved;
    }

    void reserved() {
        reserved = true;
        if (!chunked) {
            bytes.capacity((int) declaredBytes);
        }
    }

    /** The complete body, which is valid until {@link #release}. */
    ByteBuffer complete() {
        if (lease != null) {
            lease.resize(bytes.capacity());
        }
        return bytes.nioBuffer();
    }

    /** Idempotent. */
    void release() {
        if (!released) {
            released = true;
            bytes.release();
            if (lease != null) {
                lease.close();
            }
        }
    }
}
