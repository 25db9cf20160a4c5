package io.mlog.broker.net;

import io.mlog.model.HostPort;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Frames to and from one port of another broker, over one connection at a time. Owner: the event
 * loop that it was given; only {@link #execute} and {@link #after} may be called from elsewhere.
 *
 * <p>It connects when there is a frame to send and no connection; frames wait until TLS and the
 * login are done. When a connection fails, it is unknown which of its frames arrived, and the next
 * frame opens another connection. This class has no retries and no timeouts: those belong to the
 * {@link Peer}, which knows the meaning of the frames.
 */
public final class PeerConnection {
    private final PeerConnections lines;
    private final EventLoop loop;
    private final HostPort address;
    private final Peer peer;
    private final ArrayDeque<ByteBuffer> unsent = new ArrayDeque<>();
    private @Nullable Channel channel;
    private boolean connecting;

    /** The socket of the present attempt, from its creation on. */
    private @Nullable Channel socket;

    /**
     * Number of the present connection or attempt, by which events of earlier ones are recognized.
     */
    private int attempt;

    private long lastByteNanos;

    /** The callbacks of a connection, called on its event loop. */
    public interface Peer {
        /**
         * A frame arrived.
         *
         * @param payload without its length, writable; borrowed for the call
         */
        void frame(ByteBuffer payload);

        /**
         * The connection could not be made, was closed by the other end, or broke; not within a
         * call of {@link PeerConnection#send}, and not after {@link PeerConnection#hangUp}.
         *
         * @param failure description for the log
         */
        void lost(Failure failure, String reason);
    }

    /** Why a connection ended that this side did not end. */
    public enum Failure {
        /** The connection was refused, reset or closed. */
        BROKEN,
        /** The received bytes are not valid frames. */
        BAD_FRAME
    }

    PeerConnection(PeerConnections lines, EventLoop loop, HostPort address, Peer peer) {
        this.lines = lines;
        this.loop = loop;
        this.address = address;
        this.peer = peer;
        this.lastByteNanos = lines.nanoTime();
    }

    /**
     * Sends a complete frame, its length included; the caller must not use the buffer afterwards.
     */
    public void send(ByteBuffer frame) {
        assert loop.inEventLoop();
        Channel present = channel;
        if (present == null) {
            unsent.add(frame);
            connect(lines.security().certificates());
        } else {
            write(present, frame);
            present.flush();
        }
    }

    /** Ends the connection, if there is one, without a message to the peer. */
    public void hangUp() {
        assert loop.inEventLoop();
        unsent.clear();
        endAttempt();
    }

    private void endAttempt() {
        attempt++;
        connecting = false;
        Channel present = socket;
        socket = null;
        channel = null;
        if (present != null) {
            present.close();
        }
    }

    /** Time of the last received byte, or of the creation. */
    public long lastByteNanos() {
        return lastByteNanos;
    }

    /** Runs a task on the owner, soon; nothing happens once the lines are closed. Any thread. */
    public void execute(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException stopped) {
            // All connections are closed: the task is not needed any more.
        }
    }

    /** Runs a task on the owner after that time; not once the lines are closed. Any thread. */
    public void after(long delayMs, Runnable task) {
        try {
            loop.schedule(task, delayMs, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException stopped) {
            // As above.
        }
    }

    /** The peer has no TLS: the waiting frames go over another connection. */
    void connectWithoutTls() {
        endAttempt();
        connect(Optional.empty());
    }

    private void connect(Optional<Certificates> tls) {
        if (connecting) {
            return;
        }
        connecting = true;
        int of = ++attempt;
        if (NetUtil.isValidIpV4Address(address.host())
                || NetUtil.isValidIpV6Address(address.host())) {
            connect(of, resolve(), tls);
        } else {
            Thread.ofVirtual()
                    .name("mlog-lookup")
                    .start(() -> {
                        InetSocketAddress resolved = resolve();
                        execute(() -> connect(of, resolved, tls));
                    });
        }
    }

    /** Asks the system's resolver, which may block, when the host is a name. */
    private InetSocketAddress resolve() {
        try {
            return new InetSocketAddress(InetAddress.getByName(address.host()), address.port());
        } catch (UnknownHostException unknown) {
            return InetSocketAddress.createUnresolved(address.host(), address.port());
        }
    }

    private void connect(int of, InetSocketAddress resolved, Optional<Certificates> tls) {
        if (of != attempt) {
            return; // the connection is not needed any more
        }
        if (resolved.isUnresolved()) {
            lost(of, Failure.BROKEN, "unknown host " + address.host());
            return;
        }
        lines.bootstrap()
                .group(loop)
                .handler(
                        new ChannelInitializer<>() {
                            @Override
                            protected void initChannel(Channel fresh) {
                                prepare(of, fresh, tls);
                            }
                        })
                .connect(resolved)
                .addListener(connected -> {
                    if (!connected.isSuccess()) {
                        String reason = connected.cause().toString();
                        execute(() -> lost(of, Failure.BROKEN, reason));
                    }
                });
    }

    private void prepare(int of, Channel fresh, Optional<Certificates> tls) {
        socket = fresh;
        tls.ifPresent(ours ->
                fresh.pipeline()
                        .addLast(
                                ours.client()
                                        .newHandler(
                                                fresh.alloc(), address.host(), address.port())));
        fresh.pipeline().addLast(new PeerFrames(this, of, lines, fresh));
    }

    HostPort address() {
        return address;
    }

    /** The connection is ready for frames. */
    void connected(int of, Channel fresh) {
        if (of != attempt) {
            return;
        }
        connecting = false;
        channel = fresh;
        lastByteNanos = lines.nanoTime();
        for (ByteBuffer frame = unsent.poll(); frame != null; frame = unsent.poll()) {
            write(fresh, frame);
        }
        fresh.flush();
    }

    void write(Channel to, ByteBuffer frame) {
        lines.bytesOut().add(frame.remaining());
        to.write(Unpooled.wrappedBuffer(frame), to.voidPromise());
    }

    boolean isCurrent(int of) {
        return of == attempt;
    }

    void heard(int of) {
        if (of == attempt) {
            lastByteNanos = lines.nanoTime();
        }
    }

    void frame(ByteBuffer payload) {
        peer.frame(payload);
    }

    /** The connection has ended, or could not be opened. */
    void lost(int of, Failure failure, String reason) {
        if (of == attempt) {
            hangUp();
            peer.lost(failure, reason);
        }
    }
}
