package io.mlog.broker.net;

import io.mlog.broker.net.PeerPipeline.Failure;
import io.mlog.model.HostPort;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.ssl.SslContext;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Frames to and from one port of another broker, over one connection at a time. Owner: the event
 * loop of its lane.
 *
 * <p>It connects when there is a frame to send and no connection; frames wait until TLS and
 * authentication are done. When a connection fails, it is unknown which of its frames arrived, and
 * the next frame opens another connection. Timeouts belong to the {@link PeerPipeline}.
 */
final class PeerConnection {
    private final PeerConnections connections;
    private final HostPort address;
    private final PeerPipeline pipeline;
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

    /** The TLS context of the current connection. */
    private Optional<SslContext> tlsContext = Optional.empty();

    PeerConnection(PeerConnections connections, HostPort address, PeerPipeline pipeline) {
        this.connections = connections;
        this.address = address;
        this.pipeline = pipeline;
        this.lastByteNanos = connections.nanoTime();
    }

    /**
     * Sends a complete frame, its length included; the caller must not use the buffer afterwards.
     */
    void send(ByteBuffer frame) {
        assert connections.inEventLoop();
        Channel present = channel;
        if (present == null) {
            unsent.add(frame);
            connect(connections.security().certificates());
        } else {
            write(present, frame);
            present.flush();
        }
    }

    /** Ends the connection, if there is one, without a message to the peer. */
    void hangUp() {
        assert connections.inEventLoop();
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
    long lastByteNanos() {
        return lastByteNanos;
    }

    /** False if this broker has reloaded its certificates since the TLS handshake. */
    boolean hasCurrentCertificates() {
        return tlsContext.isEmpty()
                || tlsContext.equals(
                        connections.security().certificates().map(Certificates::client));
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
                        connections.execute(() -> connect(of, resolved, tls));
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
        connections
                .bootstrap()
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
                        connections.execute(() -> lost(of, Failure.BROKEN, reason));
                    }
                });
    }

    private void prepare(int of, Channel fresh, Optional<Certificates> tls) {
        socket = fresh;
        tlsContext = tls.map(Certificates::client);
        tlsContext.ifPresent(context ->
                fresh.pipeline()
                        .addLast(
                                context.newHandler(fresh.alloc(), address.host(), address.port())));
        fresh.pipeline().addLast(new PeerFrames(this, of, connections, fresh));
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
        lastByteNanos = connections.nanoTime();
        for (ByteBuffer frame = unsent.poll(); frame != null; frame = unsent.poll()) {
            write(fresh, frame);
        }
        fresh.flush();
    }

    void write(Channel to, ByteBuffer frame) {
        connections.bytesOut().add(frame.remaining());
        to.write(Unpooled.wrappedBuffer(frame), to.voidPromise());
    }

    boolean isCurrent(int of) {
        return of == attempt;
    }

    void heard(int of) {
        if (of == attempt) {
            lastByteNanos = connections.nanoTime();
        }
    }

    void frame(ByteBuffer payload) {
        pipeline.received(payload);
    }

    /** The connection has ended, or could not be opened. */
    void lost(int of, Failure failure, String reason) {
        if (of == attempt) {
            pipeline.fail(failure, reason);
        }
    }
}
