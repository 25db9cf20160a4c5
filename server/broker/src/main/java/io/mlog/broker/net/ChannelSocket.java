package io.mlog.broker.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DuplexChannel;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketImpl;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * A connection of the {@link Listener} as a blocking socket, with the methods that gossip uses. The
 * channel is read only on demand, so a fast peer cannot fill the memory. One thread reads and
 * writes; any thread closes.
 */
@SuppressWarnings("UnsynchronizedOverridesSynchronized") // This class has no state to guard.
final class ChannelSocket extends Socket {
    private static final byte[] END = new byte[0];

    private final DuplexChannel channel;
    private final InetSocketAddress remote;
    private final BlockingQueue<byte[]> received = new LinkedBlockingQueue<>();
    private ByteBuffer current = ByteBuffer.allocate(0);
    private boolean ended;
    private int timeoutMs;

    /** Adds itself to the end of the channel's pipeline. On the channel's event loop. */
    ChannelSocket(DuplexChannel channel, InetSocketAddress remote) throws SocketException {
        super((SocketImpl) null);
        this.channel = channel;
        this.remote = remote;
        channel.config().setAutoRead(false);
        channel.pipeline().addLast(new Receiver());
        channel.closeFuture().addListener(_ -> received.add(END));
    }

    private final class Receiver extends SimpleChannelInboundHandler<ByteBuf> {
        private boolean anyBytes;

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, ByteBuf bytes) {
            if (bytes.isReadable()) {
                anyBytes = true;
                received.add(ByteBufUtil.getBytes(bytes));
            }
        }

        /** A read can end without bytes, while the reader still waits. */
        @Override
        public void channelReadComplete(ChannelHandlerContext ctx) {
            if (!anyBytes) {
                ctx.read();
            }
            anyBytes = false;
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            ctx.close();
        }
    }

    @Override
    public InputStream getInputStream() {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                return fill() ? current.get() & 0xFF : -1;
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                if (!fill()) {
                    return -1;
                }
                int count = Math.min(length, current.remaining());
                current.get(bytes, offset, count);
                return count;
            }
        };
    }

    /** Waits for bytes; false at the end of the stream. */
    private boolean fill() throws IOException {
        if (!current.hasRemaining() && !ended) {
            current = ByteBuffer.wrap(next());
            ended = !current.hasRemaining();
        }
        return !ended;
    }

    private byte[] next() throws IOException {
        try {
            if (received.isEmpty()) {
                channel.read();
            }
            byte[] bytes =
                    received.poll(
                            timeoutMs == 0 ? Long.MAX_VALUE : timeoutMs, TimeUnit.MILLISECONDS);
            if (bytes == null) {
                throw new SocketTimeoutException();
            }
            return bytes;
        } catch (RejectedExecutionException stopped) {
            return END;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    /** Does not block: gossip writes only a handshake and an error code. */
    @Override
    public OutputStream getOutputStream() {
        return new OutputStream() {
            @Override
            public void write(int value) {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
                channel.writeAndFlush(Unpooled.copiedBuffer(bytes, offset, length));
            }
        };
    }

    @Override
    public void setSoTimeout(int ms) {
        timeoutMs = ms;
    }

    @Override
    public void setTcpNoDelay(boolean on) {
        // The listener has set it.
    }

    @Override
    public InetAddress getInetAddress() {
        return remote.getAddress();
    }

    @Override
    public SocketAddress getRemoteSocketAddress() {
        return remote;
    }

    @Override
    public void shutdownOutput() throws SocketException {
        try {
            channel.shutdownOutput();
        } catch (RejectedExecutionException stopped) {
            throw new SocketException("the listener is closed");
        }
    }

    @Override
    public void close() {
        if (channel.isOpen()) {
            channel.close();
        }
    }
}
