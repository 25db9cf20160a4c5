package io.mlog.broker.net.peer;

import io.mlog.broker.net.frames.BadFrameException;
import io.mlog.broker.net.frames.FrameAssembler;
import io.mlog.broker.net.frames.FrameBudget;
import io.mlog.broker.net.frames.FrameReceiveBuffers;
import io.mlog.client.net.BrokerConnection;
import io.mlog.client.net.Failure;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Splits the input of a {@link PeerConnection} into frames, in the memory of its lane. Without TLS,
 * a frame that spans several reads is read directly into its own buffer. Owner: the event loop.
 */
final class PeerFrames extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(PeerFrames.class);

    private final BrokerConnection<ByteBuffer> connection;
    private final FrameAssembler frames;
    private boolean retrying;

    PeerFrames(
            BrokerConnection<ByteBuffer> connection, PeerConnections connections, Channel channel) {
        this.connection = connection;
        this.frames =
                new FrameAssembler(
                        channel.alloc(),
                        connections.budget(),
                        connections.lane().maxResponseBytes(),
                        false,
                        () -> {});
        FrameReceiveBuffers receiveBuffers = new FrameReceiveBuffers(connections.bytesIn());
        if (channel.pipeline().get(SslHandler.class) == null) {
            receiveBuffers.preferFramesOf(frames);
        }
        channel.config().setRecvByteBufAllocator(receiveBuffers);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        frames.feed((ByteBuf) message);
        takeFrames(ctx);
    }

    private void takeFrames(ChannelHandlerContext ctx) {
        try {
            for (ByteBuffer frame = next(ctx); frame != null; frame = next(ctx)) {
                connection.received(frame);
            }
            ctx.channel().config().setAutoRead(!frames.waitsForMemory());
            if (frames.waitsForMemory() && !retrying && ctx.channel().isOpen()) {
                retrying = true;
                ctx.executor()
                        .schedule(() -> retry(ctx), FrameBudget.RETRY_MS, TimeUnit.MILLISECONDS);
            }
        } catch (BadFrameException e) {
            connection.close(Failure.of(Failure.Kind.MALFORMED, e.reason()));
        }
    }

    /** While this broker waits for memory, the peer does not count as silent. */
    private void retry(ChannelHandlerContext ctx) {
        retrying = false;
        takeFrames(ctx);
        ctx.fireChannelReadComplete();
    }

    private @Nullable ByteBuffer next(ChannelHandlerContext ctx) throws BadFrameException {
        return connection.isOpen() && ctx.channel().isOpen() ? frames.next() : null;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (!(cause instanceof IOException || cause instanceof DecoderException)) {
            LOG.error("internal error on a connection to another broker", cause);
        }
        ctx.fireExceptionCaught(cause);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        frames.close();
    }
}
