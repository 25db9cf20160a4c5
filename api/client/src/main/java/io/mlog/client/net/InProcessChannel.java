package io.mlog.client.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import io.netty.channel.FileRegion;
import io.netty.channel.RecvByteBufAllocator;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * One end of a connection within a process. It behaves like a socket, so that the broker applies
 * the same permissions, quotas and memory limits, but a byte is copied only once and needs no
 * system call. Owner: its event loop. The unread bytes are guarded by the monitor of {@link
 * #unread}.
 *
 * <p>Netty's {@code LocalChannel} needs event loops of its own, and accepts any number of bytes for
 * a peer that does not read.
 *
 * @hidden For mlog's own modules.
 */
public final class InProcessChannel extends AbstractChannel {
    /** A writer waits while its peer has this many unread bytes. */
    static final int WINDOW_BYTES = 256 << 10;

    private static final ChannelMetadata METADATA = new ChannelMetadata(false, 16);

    private final ChannelConfig config =
            new DefaultChannelConfig(this) {
                @Override
                protected void autoReadCleared() {
                    readPending = false;
                }
            };

    private final ArrayDeque<ByteBuf> unread = new ArrayDeque<>();
    private int unreadBytes;
    private boolean writerWaits;

    private volatile @Nullable InProcessChannel peer;
    private volatile boolean open = true;
    private volatile boolean readPending;
    private @Nullable SocketAddress address;

    /** The part of the current {@link Pieces} that the peer has not taken yet. */
    private ByteBuf piece = Unpooled.EMPTY_BUFFER;

    /** A region that is read into memory as the peer takes it. */
    public interface Pieces extends FileRegion {
        /** Reads the next piece, which counts as transferred; the caller owns it. */
        ByteBuf nextPiece(ByteBufAllocator allocator) throws IOException;
    }

    InProcessChannel() {
        super(null);
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new AbstractUnsafe() {
            @Override
            public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
                if (open && connectTo((InProcessAddress) remote)) {
                    promise.trySuccess();
                    pipeline().fireChannelActive();
                } else {
                    promise.tryFailure(new ConnectException("the broker is stopping"));
                    close(voidPromise());
                }
            }
        };
    }

    private boolean connectTo(InProcessAddress remote) {
        InProcessChannel accepted = new InProcessChannel();
        accepted.address = remote.port;
        address = new InetSocketAddress(remote.port.getAddress(), 0);
        accepted.peer = this;
        if (!remote.acceptor.test(accepted)) {
            return false;
        }
        peer = accepted;
        return true;
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer messages) throws IOException {
        InProcessChannel reader = Objects.requireNonNull(peer);
        for (Object next = messages.current(); next != null && open; next = messages.current()) {
            if (next instanceof Pieces region && !piece.isReadable() && hasMore(region)) {
                piece = region.nextPiece(alloc());
            }
            ByteBuf bytes = next instanceof ByteBuf whole ? whole : piece;
            messages.progress(reader.offer(bytes));
            if (bytes.isReadable()) {
                return;
            }
            releasePiece();
            if (!(next instanceof Pieces region && hasMore(region))) {
                messages.remove();
            }
        }
    }

    private static boolean hasMore(Pieces region) {
        return region.transferred() < region.count();
    }

    private void releasePiece() {
        piece.release();
        piece = Unpooled.EMPTY_BUFFER;
    }

    @Override
    protected Object filterOutboundMessage(Object message) {
        if (message instanceof ByteBuf || message instanceof Pieces) {
            return message;
        }
        throw new UnsupportedOperationException("cannot write a " + message.getClass().getName());
    }

    /** Takes the bytes that fit the window, and returns their number. On the writer's thread. */
    private int offer(ByteBuf bytes) throws IOException {
        int count;
        boolean first;
        synchronized (unread) {
            if (!open) {
                throw new IOException("the other end has closed the connection");
            }
            count = Math.min(bytes.readableBytes(), WINDOW_BYTES - unreadBytes);
            writerWaits |= count < bytes.readableBytes();
            first = unread.isEmpty() && count > 0;
            if (count > 0) {
                unread.add(bytes.readRetainedSlice(count));
                unreadBytes += count;
            }
        }
        if (first) {
            later(this::readUnread);
        }
        return count;
    }

    @Override
    protected void doBeginRead() {
        readPending = true;
        if (hasUnread() || hasLostPeer()) {
            later(this::readUnread);
        }
    }

    /** As with epoll, the end of the peer is noticed also while reading is paused. */
    private void readUnread() {
        boolean ended = hasLostPeer();
        if (hasUnread() && (readPending || ended)) {
            @SuppressWarnings("deprecation") // Netty offers no other type for the handle.
            RecvByteBufAllocator.Handle buffers = unsafe().recvBufAllocHandle();
            buffers.reset(config);
            do {
                ByteBuf target = buffers.allocate(alloc());
                buffers.attemptedBytesRead(target.writableBytes());
                buffers.lastBytesRead(take(target));
                buffers.incMessagesRead(1);
                readPending = false;
                pipeline().fireChannelRead(target);
            } while (hasUnread() && (ended || buffers.continueReading()));
            buffers.readComplete();
            pipeline().fireChannelReadComplete();
        }
        if (ended) {
            unsafe().close(voidPromise());
        }
    }

    /** Moves unread bytes into the target, and returns their number. */
    private int take(ByteBuf target) {
        int before = target.writerIndex();
        boolean wakesWriter;
        synchronized (unread) {
            while (target.isWritable() && !unread.isEmpty()) {
                ByteBuf oldest = unread.element();
                target.writeBytes(oldest, Math.min(oldest.readableBytes(), target.writableBytes()));
                if (!oldest.isReadable()) {
                    unread.remove().release();
                }
            }
            unreadBytes -= target.writerIndex() - before;
            wakesWriter = writerWaits && unreadBytes <= WINDOW_BYTES / 4;
            writerWaits &= !wakesWriter;
        }
        if (wakesWriter) {
            InProcessChannel writer = Objects.requireNonNull(peer);
            writer.later(() -> writer.unsafe().flush());
        }
        return target.writerIndex() - before;
    }

    private boolean hasUnread() {
        synchronized (unread) {
            return !unread.isEmpty();
        }
    }

    private boolean hasLostPeer() {
        InProcessChannel other = peer;
        return other != null && !other.open;
    }

    @Override
    protected void doClose() {
        synchronized (unread) {
            open = false;
            unread.forEach(ByteBuf::release);
            unread.clear();
        }
        releasePiece();
        InProcessChannel other = peer;
        if (other != null) {
            other.later(other::readUnread);
        }
    }

    /** A channel that is not registered yet begins to read when it is. */
    private void later(Runnable task) {
        try {
            if (isRegistered()) {
                eventLoop().execute(task);
            }
        } catch (RejectedExecutionException stopped) {
            // The owner of an event loop closes its channels before the loop ends.
        }
    }

    @Override
    public boolean isOpen() {
        return open;
    }

    @Override
    public boolean isActive() {
        return open && peer != null;
    }

    @Override
    protected @Nullable SocketAddress localAddress0() {
        return address;
    }

    @Override
    protected @Nullable SocketAddress remoteAddress0() {
        InProcessChannel other = peer;
        return other == null ? null : other.address;
    }

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return true;
    }

    @Override
    protected void doBind(SocketAddress local) {
        throw new UnsupportedOperationException("only a listener has a port");
    }

    @Override
    protected void doDisconnect() {
        doClose();
    }
}
