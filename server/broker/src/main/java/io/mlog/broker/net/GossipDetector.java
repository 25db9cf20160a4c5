package io.mlog.broker.net;

import io.mlog.broker.net.frames.FrameReceiveBuffers;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.DuplexChannel;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The first handler of a connection to the gossip port. Tells a broker from a client by the first
 * byte, and then leaves the pipeline. Until then the connection does not count as a client's, so
 * gossip still connects while clients are at {@code max-connections}. Owner: its event loop.
 */
final class GossipDetector extends ChannelInboundHandlerAdapter {
    /** Gossip begins with "mlogsip1"; no client protocol begins with this letter. */
    private static final byte GOSSIP_FIRST_BYTE = 'm';

    private static final long SILENT_CLIENT_MS = 2000;

    /** How long a client waits while a starting broker does not know whether to serve it. */
    private static final long UNDECIDED_MS = 5000;

    private final Target target;
    private final FrameReceiveBuffers receiveBuffers;
    private final List<ByteBuf> received = new ArrayList<>();
    private boolean done;

    /**
     * Where gossip connections go.
     *
     * @param loop their own event loop, because the clients' loops can wait for the disk
     * @param limit they do not count against it
     */
    record Target(GossipPort port, EventLoopGroup loop, AcceptLimit limit) {}

    GossipDetector(Target target, FrameReceiveBuffers receiveBuffers) {
        this.target = target;
        this.receiveBuffers = receiveBuffers;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        if (!target.port().takesGossipAt(ctx.channel().localAddress())) {
            toClient(ctx);
        } else if (!target.port().decision().getNow(true)) {
            ctx.executor().execute(() -> toGossip(ctx));
        } else {
            after(ctx, SILENT_CLIENT_MS, () -> silent(ctx));
        }
    }

    private void silent(ChannelHandlerContext ctx) {
        if (received.isEmpty()) {
            whenDecided(ctx);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        received.add(bytes);
        if (received.size() > 1) {
            return;
        }
        if (bytes.getByte(bytes.readerIndex()) == GOSSIP_FIRST_BYTE) {
            ctx.channel().config().setAutoRead(false);
            ctx.executor().execute(() -> toGossip(ctx));
        } else {
            whenDecided(ctx);
        }
    }

    private void whenDecided(ChannelHandlerContext ctx) {
        if (target.port().servesClients()) {
            toClient(ctx);
            return;
        }
        ctx.channel().config().setAutoRead(false);
        // A copy, so that the timeout ends only this connection's wait.
        target.port()
                .decision()
                .copy()
                .orTimeout(UNDECIDED_MS, TimeUnit.MILLISECONDS)
                .whenCompleteAsync(
                        (serves, timeout) -> {
                            if (timeout != null) {
                                ctx.close();
                            } else if (serves) {
                                ctx.channel().config().setAutoRead(true);
                                toClient(ctx);
                                ctx.pipeline().fireChannelReadComplete();
                            } else {
                                toGossip(ctx);
                            }
                        },
                        ctx.executor());
    }

    private void after(ChannelHandlerContext ctx, long delayMs, Runnable task) {
        ctx.executor()
                .schedule(
                        () -> {
                            if (!done) {
                                task.run();
                            }
                        },
                        delayMs,
                        TimeUnit.MILLISECONDS);
    }

    private void toClient(ChannelHandlerContext ctx) {
        if (!done) {
            done = true;
            ctx.fireChannelActive();
            passOn(ctx);
        }
    }

    private void toGossip(ChannelHandlerContext ctx) {
        if (done || !(ctx.channel().remoteAddress() instanceof InetSocketAddress remote)) {
            return;
        }
        done = true;
        Channel channel = ctx.channel();
        target.limit().release(channel);
        receiveBuffers.stopCounting();
        channel.pipeline().remove(Connection.class);
        channel.pipeline().remove(ProtocolDetector.class);
        try {
            Socket socket = new ChannelSocket((DuplexChannel) channel, remote);
            passOn(ctx);
            channel.deregister().addListener(_ -> move(channel, socket));
        } catch (SocketException e) {
            channel.close();
        }
    }

    private void move(Channel channel, Socket socket) {
        target.loop()
                .register(channel)
                .addListener(moved -> {
                    if (moved.isSuccess() && !target.port().offer(socket)) {
                        channel.close();
                    }
                });
    }

    private void passOn(ChannelHandlerContext ctx) {
        List<ByteBuf> all = List.copyOf(received);
        received.clear();
        all.forEach(ctx::fireChannelRead);
        if (!ctx.isRemoved()) {
            ctx.pipeline().remove(this);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        done = true;
        ctx.fireChannelInactive();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        done = true;
        received.forEach(ByteBuf::release);
        received.clear();
    }
}
