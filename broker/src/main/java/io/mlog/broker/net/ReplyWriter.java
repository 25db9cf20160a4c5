package io.mlog.broker.net;

import io.mlog.records.RecordsSlice;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelPromise;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Writes replies to a connection: small pieces are copied into one buffer, so that one system call
 * sends many replies; slices of files are sent by sendfile. Nothing is sent before {@link #flush}.
 * Owner: the connection's event loop.
 */
final class ReplyWriter {
    /** Pieces up to this size are copied into the shared buffer. */
    static final int SMALL_BYTES = 8 * 1024;

    /** Size of that buffer. */
    private static final int GATHER_BYTES = 16 * 1024;

    private final Channel channel;
    private final ChannelPromise unobserved;
    private final LongAdder bytesOut;
    private final boolean encrypted;

    private @Nullable ByteBuf gathering;
    private boolean unflushed;

    ReplyWriter(Channel channel, LongAdder bytesOut) {
        this.channel = channel;
        this.unobserved = channel.voidPromise();
        this.bytesOut = bytesOut;
        this.encrypted = channel.pipeline().get(TlsStream.ENGINE) != null;
    }

    /** Begins a frame with a payload of {@code payloadBytes} bytes, which must follow. */
    void frame(int payloadBytes) {
        room(Integer.BYTES).writeInt(payloadBytes);
        bytesOut.add(Integer.BYTES);
    }

    /** Copies the bytes between position and limit; the buffer may be used again afterwards. */
    void bytes(ByteBuffer bytes) {
        int size = bytes.remaining();
        bytesOut.add(size);
        if (size <= SMALL_BYTES) {
            room(size).writeBytes(bytes);
        } else {
            pass();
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
        if (slice.sizeBytes() <= SMALL_BYTES) {
            copy(slice);
        } else {
            pass();
            FileChannel file = encrypted ? null : slice.fileChannel();
            write(file == null ? new RecordsStream(slice) : new RecordsRegion(slice, file));
        }
    }

    /** Sends everything written so far. */
    void flush() {
        pass();
        if (unflushed) {
            unflushed = false;
            channel.flush();
        }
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
            ByteBuf target = room(size);
            int at = target.writerIndex();
            slice.read(0, target.nioBuffer(at, size));
            target.writerIndex(at + size);
        } finally {
            slice.release();
        }
    }

    /** The shared buffer, with at least {@code bytes} writable. */
    private ByteBuf room(int bytes) {
        if (gathering != null && gathering.writableBytes() < bytes) {
            pass();
        }
        if (gathering == null) {
            gathering = channel.alloc().directBuffer(GATHER_BYTES, GATHER_BYTES);
        }
        return gathering;
    }

    /** Passes the shared buffer to the channel, in the order of the bytes. */
    private void pass() {
        if (gathering != null) {
            ByteBuf full = gathering;
            gathering = null;
            write(full);
        }
    }

    private void write(Object message) {
        unflushed = true;
        channel.write(message, unobserved);
    }
}
