package io.mlog.broker.net;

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

    private final PeerConnection line;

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
    private PeerConnection.Failure failure = PeerConnection.Failure.BROKEN;

    PeerFrames(PeerConnection line, int attempt, PeerConnections lines, Channel channel) {
        this.line = line;
        this.attempt = attempt;
        this.channel = channel;
        this.security = lines.security();
        this.encrypted = channel.pipeline().get(SslHandler.class) != null;
        this.frames =
                new FrameAssembler(
                        channel.alloc(), lines.budget(), lines.maxFrameBytes(), false, () -> {});
        FrameReceiveBuffers receiveBuffers = new FrameReceiveBuffers(lines.bytesIn());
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
        if (!(event instanceof SslHandshakeCompletionEvent handshake) || !line.isCurrent(attempt)) {
            return;
        }
        if (handshake.isSuccess()) {
            begin();
        } else if (security.doesWithoutTls(line.address(), handshake.cause())) {
            line.connectWithoutTls();
        } else {
            line.lost(
                    attempt,
                    failure,
                    "TLS handshake failed: " + PeerSecurity.reason(handshake.cause()));
        }
    }

    private void begin() {
        login = security.login().map(scram -> new PeerLogin(security, scram)).orElse(null);
        goOn(Optional.ofNullable(login).map(PeerLogin::first));
    }

    private void goOn(Optional<ByteBuffer> stepOfLogin) {
        if (stepOfLogin.isPresent()) {
            line.write(channel, stepOfLogin.get());
            channel.flush();
        } else {
            login = null;
            line.connected(attempt, channel);
        }
    }

    private void take(ByteBuffer frame) {
        if (login == null) {
            line.frame(frame);
            return;
        }
        try {
            goOn(login.next(frame));
        } catch (RuntimeException e) {
            line.lost(attempt, failure, security.loginFailed(line.address(), e));
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        frames.feed((ByteBuf) message);
        takeFrames(ctx);
    }

    /** While this broker waits for memory, the peer does not count as silent. */
    private void takeFrames(ChannelHandlerContext ctx) {
        line.heard(attempt);
        try {
            ByteBuffer next = next();
            while (next != null) {
                take(next);
                next = next();
            }
            channel.config().setAutoRead(!frames.waitsForMemory());
            if (frames.waitsForMemory() && !retrying && line.isCurrent(attempt)) {
                retrying = true;
                line.after(
                        FrameBudget.RETRY_MS,
                        () -> {
                            retrying = false;
                            takeFrames(ctx);
                        });
            }
        } catch (BadFrameException e) {
            failure = PeerConnection.Failure.BAD_FRAME;
            ending = e.reason();
            ctx.close();
        }
    }

    /** No more frames are taken from an abandoned connection. */
    private @Nullable ByteBuffer next() throws BadFrameException {
        return line.isCurrent(attempt) ? frames.next() : null;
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
        line.lost(attempt, failure, ending);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        frames.close();
    }
}
