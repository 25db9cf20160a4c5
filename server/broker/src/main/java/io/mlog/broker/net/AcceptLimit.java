package io.mlog.broker.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AttributeKey;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Stops accepting while too many accepted sockets are open. A connection beyond the limit is closed
 * by its own event loop, and until then it holds a file descriptor: without this handler a burst of
 * connections could take every descriptor while one loop is busy. The first handler of every
 * listening socket.
 */
@ChannelHandler.Sharable
final class AcceptLimit extends ChannelInboundHandlerAdapter {
    /** Sockets beyond the limit that may wait to be closed. */
    private static final int EXCESS = 4;

    private static final AttributeKey<Boolean> COUNTED = AttributeKey.valueOf("mlog-counted");

    private final long most;
    private final AtomicInteger open = new AtomicInteger();
    private final List<Channel> listening = new CopyOnWriteArrayList<>();

    AcceptLimit(int maxConnections) {
        this.most = (long) maxConnections + EXCESS;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        listening.add(context.channel());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        Channel accepted = (Channel) message;
        if (open.incrementAndGet() >= most) {
            context.channel().config().setAutoRead(false);
        }
        accepted.attr(COUNTED).set(true);
        accepted.closeFuture().addListener(_ -> release(accepted));
        context.fireChannelRead(accepted);
    }

    /** The socket no longer counts. Idempotent; any thread. */
    void release(Channel accepted) {
        if (accepted.attr(COUNTED).getAndSet(false) && open.getAndDecrement() >= most) {
            for (Channel port : listening) {
                if (port.isOpen()) {
                    port.eventLoop().execute(() -> port.config().setAutoRead(open.get() < most));
                }
            }
        }
    }
}
