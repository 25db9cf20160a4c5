package io.mlog.broker.net.peer;

import io.mlog.broker.net.tls.Certificates;
import io.mlog.client.net.BrokerConnection;
import io.mlog.client.net.Failure;
import io.mlog.features.client.Lane;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A {@link BrokerConnection} to another broker, with the cluster's TLS and credentials and the
 * memory of its lane. Owner: the event loop of that lane.
 */
final class PeerConnection implements BrokerConnection.Protocol<ByteBuffer> {
    private final BrokerConnection<ByteBuffer> connection;
    private final PeerConnections connections;
    private final PeerSecurity security;
    private final HostPort address;
    private final Runnable whenEnded;
    private Optional<SslContext> tlsContext;
    private boolean abandoned;

    PeerConnection(PeerConnections connections, HostPort address, Runnable whenEnded) {
        this.connections = connections;
        this.security = connections.security();
        this.address = address;
        this.whenEnded = whenEnded;
        this.tlsContext = security.certificates().map(Certificates::client);
        this.connection =
                new BrokerConnection<>(
                        connections.connector(),
                        address,
                        this,
                        BrokerConnection.Order.SEQUENTIAL,
                        connections.lane().idleMs());
    }

    void send(BrokerConnection.Request<ByteBuffer> request, long timeoutMs) {
        connection.send(request, timeoutMs);
    }

    /** Closes the connection without notifying its owner. */
    void abandon() {
        abandoned = true;
        connection.close(Failure.of(Failure.Kind.CLOSED, "the connection is not needed"));
    }

    boolean isAbandoned() {
        return abandoned;
    }

    Lane.Protocol protocol() {
        return connections.lane().protocol();
    }

    /** False if this broker has reloaded its certificates since the TLS handshake. */
    boolean hasCurrentCertificates() {
        return tlsContext.isEmpty()
                || tlsContext.equals(security.certificates().map(Certificates::client));
    }

    /** Counts a frame that is about to be written. */
    ByteBuf counted(ByteBuffer frame) {
        connections.bytesOut().add(frame.remaining());
        return Unpooled.wrappedBuffer(frame);
    }

    /** The reason of a failure, for the log and for findings. */
    String reason(Failure failure) {
        Throwable cause = failure.cause();
        if (cause instanceof UnknownHostException) {
            return "unknown host " + address.host();
        }
        return switch (failure.kind()) {
            case TLS ->
                    "TLS handshake failed: " + PeerSecurity.reason(Objects.requireNonNull(cause));
            case UNREACHABLE, CLOSED ->
                    cause == null ? "the remote broker closed the connection" : cause.toString();
            case REJECTED, SILENT, MALFORMED -> failure.reason();
        };
    }

    @Override
    public Optional<SslHandler> tls(Channel channel) {
        return tlsContext.map(
                context -> context.newHandler(channel.alloc(), address.host(), address.port()));
    }

    @Override
    public boolean connectsAgainAfter(Throwable handshakeFailure) {
        if (security.doesWithoutTls(address, handshakeFailure)) {
            tlsContext = Optional.empty();
        }
        return tlsContext.isEmpty();
    }

    @Override
    public ChannelHandler responses(Channel channel) {
        return new PeerFrames(connection, connections, channel);
    }

    @Override
    public CompletableFuture<?> authenticate() {
        CompletableFuture<?> login = new PeerLogin(security, protocol(), this::exchange).run();
        return login.exceptionallyCompose(failure -> {
            Throwable cause = MlogException.causeOf(failure);
            // A broker that is starting has not rejected the key.
            boolean starting =
                    cause instanceof MlogException error && error.code() == ErrorCode.NOT_READY;
            return CompletableFuture.failedFuture(
                    starting
                            ? cause
                            : new MlogException(
                                    ErrorCode.SASL_AUTHENTICATION_FAILED,
                                    security.loginFailed(address, cause)));
        });
    }

    /** The result never completes if the connection ends, because the queued requests fail then. */
    private CompletableFuture<ByteBuffer> exchange(ByteBuffer frame) {
        CompletableFuture<ByteBuffer> response = new CompletableFuture<>();
        connection.sendFirst(
                new BrokerConnection.Request<>() {
                    @Override
                    public ByteBuf encode(long id, ByteBufAllocator allocator) {
                        return counted(frame);
                    }

                    @Override
                    public void received(ByteBuffer payload) {
                        response.complete(payload);
                    }

                    @Override
                    public void failed(Failure failure, boolean written) {}
                },
                Long.MAX_VALUE);
        return response;
    }

    @Override
    public void ended() {
        if (!abandoned) {
            whenEnded.run();
        }
    }
}
