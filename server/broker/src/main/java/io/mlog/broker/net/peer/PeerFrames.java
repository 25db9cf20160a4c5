package io.mlog.broker.net.peer;

import io.mlog.broker.net.frames.BadFrameException;
import io.mlog.broker.net.frames.FrameAssembler;
import io.mlog.broker.net.frames.FrameBudget;
import io.mlog.broker.net.frames.FrameReceiveBuffers;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection of a {@link PeerConnection}: waits for TLS, logs in, and splits the input into
 * frames; without TLS frames that span several reads are read directly into their own buffers.
 * Owner: the event loop of the {@link PeerConnection}.
 */
final class PeerFrames extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(PeerFrames.class);

    private final PeerConnections connections;
    private final PeerConnection connection;

    /** Number of this attempt within the {@link PeerConnection}. */
    private final int attempt;

    private final Channel channel;
    private final FrameAssembler frames;
    private final PeerSecurity security;
    private final boolean encrypted;

    /** The login while it lasts. */
    private @Nullable PeerLogin login;

    private boolean retrying;
    private String ending = "the remote broker closed the connection";
    private PeerPipeline.Failure failure = PeerPipeline.Failure.BROKEN;

    PeerFrames(
            PeerConnection connection, int attempt, PeerConnections connections, Channel channel) {
        this.connections = connections;
        this.connection = connection;
        this.attempt = attempt;
        this.channel = channel;
        this.security = connections.security();
        this.encrypted = channel.pipeline().get(SslHandler.class) != null;
        this.frames =
                new FrameAssembler(
                        channel.alloc(),
                        connections.budget(),
                        connections.lane().maxResponseBytes(),
                        false,
                        () -> {});
        FrameReceiveBuffers receiveBuffers = new FrameReceiveBuffers(connections.bytesIn());
        if (!encrypted) {
            receiveBuffers.preferFramesOf(frames);
        }
        channel.config().setRecvByteBufAllocator(receiveBuffers);
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        if (!encrypted) {
            begin();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (!(event instanceof SslHandshakeCompletionEvent handshake)
                || !connection.isCurrent(attempt)) {
            return;
        }
        if (handshake.isSuccess()) {
            begin();
        } else if (security.doesWithoutTls(connection.address(), handshake.cause())) {
            connection.connectWithoutTls();
        } else {
            connection.lost(
                    attempt,
                    failure,
                    "TLS handshake failed: " + PeerSecurity.reason(handshake.cause()));
        }
    }

    private void begin() {
        login =
                security.login()
                        .map(scram -> new PeerLogin(security, scram, connections.lane().protocol()))
                        .orElse(null);
        goOn(Optional.ofNullable(login).map(PeerLogin::first));
    }

    private void goOn(Optional<ByteBuffer> stepOfLogin) {
        if (stepOfLogin.isPresent()) {
            connection.write(channel, stepOfLogin.get());
            channel.flush();
        } else {
            login = null;
            connection.connected(attempt, channel);
        }
    }

    private void take(ByteBuffer frame) {
        if (login == null) {
            connection.frame(frame);
            return;
        }
        try {
            goOn(login.next(frame));
        } catch (RuntimeException e) {
            // A broker that is starting has not rejected the key.
            boolean starting =
                    e instanceof MlogException error && error.code() == ErrorCode.NOT_READY;
            connection.lost(
                    attempt,
                    failure,
                    starting
                            ? String.valueOf(e.getMessage())
                            : security.loginFailed(connection.address(), e));
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        frames.feed((ByteBuf) message);
        takeFrames(ctx);
    }

    /** While this broker waits for memory, the peer does not count as silent. */
    private void takeFrames(ChannelHandlerContext ctx) {
        connection.bytesReceived(attempt);
        try {
            ByteBuffer next = next();
            while (next != null) {
                take(next);
                next = next();
            }
            channel.config().setAutoRead(!frames.waitsForMemory());
            if (frames.waitsForMemory() && !retrying && connection.isCurrent(attempt)) {
                retrying = true;
                connections.after(
                        FrameBudget.RETRY_MS,
                        () -> {
                            retrying = false;
                            takeFrames(ctx);
                        });
            }
        } catch (BadFrameException e) {
            failure = PeerPipeline.Failure.MALFORMED;
            ending = e.reason();
            ctx.close();
        }
    }

    /** No more frames are taken from an abandoned connection. */
    private @Nullable ByteBuffer next() throws BadFrameException {
        return connection.isCurrent(attempt) ? frames.next() : null;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException || cause instanceof DecoderException) {
            ending = cause.toString();
        } else {
            LOG.error("internal error on a connection to another broker", cause);
            ending = cause.toString();
        }
        ctx.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        frames.close();
        connection.lost(attempt, failure, ending);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        frames.close();
    }
}
