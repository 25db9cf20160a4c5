package io.mlog.broker.net;

import io.mlog.broker.net.frames.FrameReceiveBuffers;
import io.mlog.broker.net.sockets.Transport;
import io.mlog.config.SecurityConfig.Demand;
import io.mlog.services.text.Redaction;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Finds a new connection's protocol from its first bytes, installs that protocol's handlers, passes
 * the bytes on, and leaves the pipeline. Owner: the connection's event loop.
 */
final class ProtocolDetector extends ChannelInboundHandlerAdapter {
    /** Most bytes of an unknown protocol that are shown in the log. */
    private static final int SHOWN_BYTES = 16;

    private final Connection connection;
    private final FrameReceiveBuffers receiveBuffers;

    /** The bytes received so far, never as many as {@link FirstBytes#ENOUGH}. */
    private @Nullable ByteBuf undecided;

    ProtocolDetector(Connection connection, FrameReceiveBuffers receiveBuffers) {
        this.connection = connection;
        this.receiveBuffers = receiveBuffers;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = joined(ctx, (ByteBuf) message);
        int maxFrameBytes = connection.context().limits().maxFrameBytes();
        switch (FirstBytes.judge(bytes, maxFrameBytes)) {
            case FirstBytes.Undecided _ -> keep(ctx, bytes);
            case FirstBytes.Refused refused -> refuse(bytes, refused.why());
            case FirstBytes.Decided(Protocol protocol)
                    when protocol == Protocol.TLS && !offersTls(ctx) ->
                    refuseTls(ctx, bytes);
            case FirstBytes.Decided decided -> enter(ctx, decided.protocol(), bytes);
        }
    }

    /**
     * Netty passes a handler's own exception only to later handlers, and {@link Connection} is an
     * earlier one.
     */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        connection.failed(cause);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        if (undecided != null) {
            undecided.release();
            undecided = null;
        }
    }

    private ByteBuf joined(ChannelHandlerContext ctx, ByteBuf bytes) {
        ByteBuf before = undecided;
        if (before == null) {
            return bytes;
        }
        undecided = null;
        ByteBuf both = ctx.alloc().directBuffer(before.readableBytes() + bytes.readableBytes());
        both.writeBytes(before).writeBytes(bytes);
        before.release();
        bytes.release();
        return both;
    }

    /** Keeps a copy of the few bytes instead of the much larger read buffer. */
    private void keep(ChannelHandlerContext ctx, ByteBuf bytes) {
        undecided = ctx.alloc().directBuffer(FirstBytes.ENOUGH).writeBytes(bytes);
        bytes.release();
    }

    private void refuse(ByteBuf bytes, String why) {
        int shown = Math.min(SHOWN_BYTES, bytes.readableBytes());
        String hex = ByteBufUtil.hexDump(bytes, bytes.readerIndex(), shown);
        bytes.release();
        connection.closeFor(
                CloseReason.UNKNOWN_LANGUAGE,
                why
                        + " (first bytes "
                        + Redaction.sensitive("0x" + hex)
                        + "; this port supports JSON RPC, Kafka and HTTP)");
    }

    private void enter(ChannelHandlerContext ctx, Protocol protocol, ByteBuf bytes) {
        switch (protocol) {
            case TLS -> {
                TlsStream.install(connection, connection.context().certificates().orElseThrow());
                // The socket must not read into an unfinished frame: what it reads is encrypted.
                ctx.pipeline()
                        .addLast(
                                new ProtocolDetector(
                                        connection, new FrameReceiveBuffers(new LongAdder())));
            }
            case HTTP -> {
                connection.speaks(protocol, new HttpPhase(ctx.channel()));
                connection.asked();
                Transport.limitUnsentBytes(ctx.channel());
                ctx.pipeline()
                        .addLast(new SentBytesCounter(connection.context().metrics().bytesOut));
                connection.context().http().install(ctx.pipeline());
            }
            case JSON, KAFKA -> {
                FramedConnection framed =
                        FramedConnection.forProtocol(protocol, connection, receiveBuffers);
                connection.speaks(protocol, framed);
                ctx.pipeline().addLast(framed);
            }
        }
        ctx.fireChannelRead(bytes);
        ctx.pipeline().remove(this);
    }

    private boolean offersTls(ChannelHandlerContext ctx) {
        return connection.rules().tls() != Demand.OFF
                && ctx.pipeline().get(TlsStream.ENGINE) == null;
    }

    private void refuseTls(ChannelHandlerContext ctx, ByteBuf bytes) {
        bytes.release();
        connection
                .context()
                .complain(
                        connection.peer(),
                        "started a TLS handshake, but TLS is not enabled on this port; use a plaintext connection");
        ctx.pipeline().replace(this, "tls-refusal", new TlsRefusal(connection));
    }

    /**
     * Idle HTTP connections are kept for a minute at most: a client loses nothing by connecting
     * again.
     */
    private record HttpPhase(Channel channel) implements Connection.Phase {

        private static final long QUIET_MS = 60_000;

        @Override
        public long quietLimitMs(ConnectionLimits limits) {
            return Math.min(QUIET_MS, limits.idleMs());
        }

        @Override
        public boolean isWaiting() {
            HttpActivity activity = channel.attr(HttpActivity.KEY).get();
            return activity != null && activity.isWaiting();
        }

        @Override
        public boolean readsTooSlowly() {
            HttpActivity activity = channel.attr(HttpActivity.KEY).get();
            return activity != null && activity.readsTooSlowly();
        }
    }
}
