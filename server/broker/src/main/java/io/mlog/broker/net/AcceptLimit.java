package io.mlog.broker.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Stops accepting while too many accepted sockets are open. A connection beyond the limit is closed
 * by its own event loop, and until then it holds a file descriptor: without this handler a burst of
 * connections could take every descriptor while one loop is busy. The first handler of the
 * listening socket.
 */
final class AcceptLimit extends ChannelInboundHandlerAdapter {
    /** Sockets beyond the limit that may wait to be closed. */
    private static final int EXCESS = 4;

    private final long most;
    private final AtomicInteger open = new AtomicInteger();

    AcceptLimit(int maxConnections) {
        this.most = (long) maxConnections + EXCESS;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        if (open.incrementAndGet() >= most) {
            context.channel().config().setAutoRead(false);
        }
        ((Channel) accepted).closeFuture().addListener(_ -> closed(context.channel()));
        context.fireChannelRead(accepted);
    }

    private void closed(Channel listening) {
        if (open.getAndDecrement() >= most && listening.isOpen()) {
            listening.eventLoop().execute(() -> listening.config().setAutoRead(open.get() < most));
        }
    }
}
