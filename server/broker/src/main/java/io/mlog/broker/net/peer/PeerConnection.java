package io.mlog.broker.net.peer;

import io.mlog.broker.net.peer.PeerPipeline.Failure;
import io.mlog.broker.net.tls.Certificates;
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
 * Sends and receives frames for one port of another broker, over one connection at a time. Owner:
 * the event loop of its lane.
 *
 * <p>It connects when there is a frame to send and no connection. Frames are queued until the TLS
 * handshake and authentication are complete. When a connection fails, it is unknown which of its
 * frames arrived, and the next frame opens a new connection. {@link PeerPipeline} handles timeouts.
 */
final class PeerConnection {
    private final PeerConnections connections;
    private final HostPort address;
    private final PeerPipeline pipeline;
    private final ArrayDeque<ByteBuffer> unsent = new ArrayDeque<>();
    private @Nullable Channel channel;
    private boolean connecting;

    /**
     * The socket of the current attempt. Unlike {@link #channel}, it is set as soon as it is
     * created.
     */
    private @Nullable Channel socket;

    /** The number of the current connection attempt, used to ignore events of earlier attempts. */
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
        Channel current = channel;
        if (current == null) {
            unsent.add(frame);
            connect(connections.security().certificates());
        } else {
            write(current, frame);
            current.flush();
        }
    }

    /** Closes the connection, if there is one, without a message to the peer. */
    void disconnect() {
        assert connections.inEventLoop();
        unsent.clear();
        endAttempt();
    }

    private void endAttempt() {
        attempt++;
        connecting = false;
        Channel current = socket;
        socket = null;
        channel = null;
        if (current != null) {
            current.close();
        }
    }

    /** When the last byte was received, or when this object was created if none has been. */
    long lastByteNanos() {
        return lastByteNanos;
    }

    /** False if this broker has reloaded its certificates since the TLS handshake. */
    boolean hasCurrentCertificates() {
        return tlsContext.isEmpty()
                || tlsContext.equals(
                        connections.security().certificates().map(Certificates::client));
    }

    /** Reconnects in plaintext because the peer does not use TLS. Queued frames are kept. */
    void connectWithoutTls() {
        endAttempt();
        connect(Optional.empty());
    }

    private void connect(Optional<Certificates> tls) {
        if (connecting) {
            return;
        }
        connecting = true;
        int attemptId = ++attempt;
        if (NetUtil.isValidIpV4Address(address.host())
                || NetUtil.isValidIpV6Address(address.host())) {
            connect(attemptId, resolve(), tls);
        } else {
            Thread.ofVirtual()
                    .name("mlog-lookup")
                    .start(() -> {
                        InetSocketAddress resolved = resolve();
                        connections.execute(() -> connect(attemptId, resolved, tls));
                    });
        }
    }

    /**
     * Resolves the address. If the host is a name, this calls the system resolver and may block.
     */
    private InetSocketAddress resolve() {
        try {
            return new InetSocketAddress(InetAddress.getByName(address.host()), address.port());
        } catch (UnknownHostException unknown) {
            return InetSocketAddress.createUnresolved(address.host(), address.port());
        }
    }

    private void connect(int attemptId, InetSocketAddress resolved, Optional<Certificates> tls) {
        if (attemptId != attempt) {
            return; // the connection is not needed any more
        }
        if (resolved.isUnresolved()) {
            lost(attemptId, Failure.BROKEN, "unknown host " + address.host());
            return;
        }
        connections
                .bootstrap()
                .handler(
                        new ChannelInitializer<>() {
                            @Override
                            protected void initChannel(Channel newChannel) {
                                prepare(attemptId, newChannel, tls);
                            }
                        })
                .connect(resolved)
                .addListener(connected -> {
                    if (!connected.isSuccess()) {
                        String reason = connected.cause().toString();
                        connections.execute(() -> lost(attemptId, Failure.BROKEN, reason));
                    }
                });
    }

    private void prepare(int attemptId, Channel newChannel, Optional<Certificates> tls) {
        socket = newChannel;
        tlsContext = tls.map(Certificates::client);
        tlsContext.ifPresent(context ->
                newChannel
                        .pipeline()
                        .addLast(
                                context.newHandler(
                                        newChannel.alloc(), address.host(), address.port())));
        newChannel.pipeline().addLast(new PeerFrames(this, attemptId, connections, newChannel));
    }

    HostPort address() {
        return address;
    }

    /** The connection is ready for frames. */
    void connected(int attemptId, Channel newChannel) {
        if (attemptId != attempt) {
            return;
        }
        connecting = false;
        channel = newChannel;
        lastByteNanos = connections.nanoTime();
        for (ByteBuffer frame = unsent.poll(); frame != null; frame = unsent.poll()) {
            write(newChannel, frame);
        }
        newChannel.flush();
    }

    void write(Channel to, ByteBuffer frame) {
        connections.bytesOut().add(frame.remaining());
        to.write(Unpooled.wrappedBuffer(frame), to.voidPromise());
    }

    boolean isCurrent(int attemptId) {
        return attemptId == attempt;
    }

    void bytesReceived(int attemptId) {
        if (attemptId == attempt) {
            lastByteNanos = connections.nanoTime();
        }
    }

    void frame(ByteBuffer payload) {
        pipeline.received(payload);
    }

    /** The connection has ended, or could not be opened. */
    void lost(int attemptId, Failure failure, String reason) {
        if (attemptId == attempt) {
            pipeline.fail(failure, reason);
        }
    }
}
