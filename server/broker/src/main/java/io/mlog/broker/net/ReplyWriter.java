package io.mlog.broker.net;

import io.mlog.client.net.InProcessChannel;
import io.mlog.records.RecordsSlice;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Writes responses to a connection. Small pieces are copied into one buffer, so that one system
 * call sends many responses. File slices are sent with sendfile. Nothing is sent before {@link
 * #flush}. Owner: the connection's event loop.
 */
final class ReplyWriter {
    /**
     * Memory counts as low when responses use more than this fraction of their share of the budget.
     */
    private static final double LOW_MEMORY_FRACTION = 0.75;

    /** Pieces up to this size are copied into the shared buffer. */
    static final int SMALL_BYTES = 8 * 1024;

    /** The size of the shared buffer. */
    private static final int GATHER_BYTES = 16 * 1024;

    private static final int UNFLUSHED_DIVISOR = 48;

    private final Channel channel;
    private final ChannelPromise voidPromise;
    private final LongAdder bytesOut;
    private final boolean sendsFiles;
    private final long maxUnflushedBytes;
    private final MemoryBudget memory;
    private final Runnable whenDrained;

    private @Nullable ByteBuf gathering;
    private boolean unflushed;

    /** The capacity of the buffers that were written since the last flush. */
    private long writtenBytes;

    /**
     * The bytes that the socket did not accept immediately. They count against the memory budget.
     */
    private long backlogBytes;

    ReplyWriter(Channel channel, LongAdder bytesOut, MemoryBudget memory, Runnable whenDrained) {
        this.memory = memory;
        this.maxUnflushedBytes = memory.buffers().totalBytes() / UNFLUSHED_DIVISOR;
        this.whenDrained = whenDrained;
        this.channel = channel;
        this.voidPromise = channel.voidPromise();
        this.bytesOut = bytesOut;
        this.sendsFiles =
                channel.pipeline().get(TlsStream.ENGINE) == null
                        && !(channel instanceof InProcessChannel);
    }

    /** Whether unread responses use so much memory that no large response should be added. */
    static boolean isMemoryLow(MemoryBudget memory) {
        return memory.isAbove(MemoryKind.RESPONSE_BUFFERS, LOW_MEMORY_FRACTION);
    }

    /** Whether the peer must read its responses before more of its requests are processed. */
    boolean mustDrainFirst() {
        return backlogBytes > 0 && isMemoryLow(memory);
    }

    /**
     * Whether this peer has a large backlog while the backlogs of all peers are far over their
     * share: they either exhaust the buffer reserve, or use twice the share that the heap alone
     * would allow.
     */
    boolean exceedsHardLimit() {
        return backlogBytes > GATHER_BYTES
                && memory.isAbove(MemoryKind.RESPONSE_BUFFERS, 2)
                && (memory.buffers().isExhausted()
                        || memory.usedBytes(MemoryKind.RESPONSE_BUFFERS)
                                > 2 * MemoryKind.RESPONSE_BUFFERS.shareOf(memory.totalBytes()));
    }

    /** Sends a whole frame, and takes ownership of its buffers. */
    void frame(EncodedResponse payload) {
        frame(payload.sizeBytes());
        bytesOut.add(payload.sizeBytes());
        writeSharedBuffer();
        payload.handOver(this::write);
        channel.flush();
        payload.discard();
        flush();
    }

    /** Begins a frame with a payload of {@code payloadBytes} bytes, which must follow. */
    void frame(int payloadBytes) {
        sharedBuffer(Integer.BYTES).writeInt(payloadBytes);
        bytesOut.add(Integer.BYTES);
    }

    /** Copies the bytes between position and limit; the buffer may be used again afterwards. */
    void bytes(ByteBuffer bytes) {
        int size = bytes.remaining();
        bytesOut.add(size);
        if (size <= SMALL_BYTES) {
            sharedBuffer(size).writeBytes(bytes);
        } else {
            writeSharedBuffer();
            write(channel.alloc().directBuffer(size).writeBytes(bytes));
        }
    }

    /**
     * Sends the slice, and releases it afterwards.
     *
     * @throws IOException when the disk cannot be read; the frame is then incomplete
     */
    void records(RecordsSlice slice) throws IOException {
        bytesOut.add(slice.sizeBytes());
        if (isCopied(slice.sizeBytes())) {
            copy(slice);
        } else {
            writeSharedBuffer();
            FileChannel file = sendsFiles ? slice.fileChannel() : null;
            write(file == null ? new RecordsStream(slice) : new RecordsRegion(slice, file));
        }
    }

    /**
     * A producer's default batch of 16 KiB is copied too while memory is plentiful. With sendfile
     * it would cost two system calls, and a third if it is still in the append buffer.
     */
    private boolean isCopied(int sliceBytes) {
        return sliceBytes <= SMALL_BYTES
                || (sliceBytes <= GATHER_BYTES
                        && writtenBytes < maxUnflushedBytes
                        && !isMemoryLow(memory));
    }

    /**
     * Flushes if many bytes are unflushed. Buffers count against the memory budget only after a
     * flush, so pipelined requests must not accumulate many of them.
     */
    void flushIfLarge() {
        if (writtenBytes > maxUnflushedBytes) {
            flush();
        }
    }

    /** Sends everything written so far. */
    void flush() {
        writeSharedBuffer();
        if (unflushed) {
            unflushed = false;
            channel.flush();
            countBacklog();
        }
    }

    private void countBacklog() {
        long bytes = writtenBytes;
        writtenBytes = 0;
        ChannelOutboundBuffer outbound = channel.unsafe().outboundBuffer();
        if (outbound == null || outbound.totalPendingWriteBytes() == 0 || bytes == 0) {
            return;
        }
        backlogBytes += bytes;
        memory.add(MemoryKind.RESPONSE_BUFFERS, bytes);
        // This write completes after all earlier writes, or when the connection closes.
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER)
                .addListener(_ -> {
                    boolean wasPaused = !channel.config().isAutoRead();
                    backlogBytes -= bytes;
                    memory.add(MemoryKind.RESPONSE_BUFFERS, -bytes);
                    if (wasPaused && backlogBytes == 0) {
                        whenDrained.run();
                    }
                });
    }

    /** Drops bytes that were not yet passed to the channel. Idempotent. */
    void close() {
        if (gathering != null) {
            gathering.release();
            gathering = null;
        }
    }

    private void copy(RecordsSlice slice) throws IOException {
        try {
            int size = slice.sizeBytes();
            ByteBuf target = sharedBuffer(size);
            int at = target.writerIndex();
            slice.read(0, target.nioBuffer(at, size));
            target.writerIndex(at + size);
        } finally {
            slice.release();
        }
    }

    /** Returns the shared buffer, with at least {@code bytes} writable bytes. */
    private ByteBuf sharedBuffer(int bytes) {
        if (gathering != null && gathering.writableBytes() < bytes) {
            writeSharedBuffer();
        }
        if (gathering == null) {
            gathering = channel.alloc().directBuffer(GATHER_BYTES, GATHER_BYTES);
        }
        return gathering;
    }

    /**
     * Writes the shared buffer to the channel, so that its bytes precede whatever is written next.
     */
    private void writeSharedBuffer() {
        if (gathering != null) {
            ByteBuf full = gathering;
            gathering = null;
            write(full);
        }
    }

    private void write(Object message) {
        unflushed = true;
        writtenBytes += message instanceof ByteBuf buffer ? buffer.capacity() : 0;
        channel.write(message, voidPromise);
    }
}
