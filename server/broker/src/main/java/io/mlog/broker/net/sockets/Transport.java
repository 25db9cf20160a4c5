package io.mlog.broker.net.sockets;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;

/**
 * The event loops and their kind of sockets.
 *
 * @param name {@code epoll} or {@code nio}, for the log
 */
public record Transport(
        String name,
        EventLoopGroup loops,
        Class<? extends ServerChannel> serverChannel,
        Class<? extends SocketChannel> clientChannel) {
    /** Starts no thread yet. */
    public static Transport of(Sockets sockets, int eventLoops, String threadName) {
        return sockets == Sockets.FASTEST && Epoll.isAvailable()
                ? epoll(eventLoops, threadName)
                : nio(eventLoops, threadName);
    }

    /** The same kind of sockets on one other event loop. */
    public Transport withOwnLoop(String threadName) {
        return name.equals("epoll") ? epoll(1, threadName) : nio(1, threadName);
    }

    /**
     * Keeps the kernel from buffering megabytes that the peer does not read, which would count
     * against a container's limit. Bytes in flight are not limited. Java's own sockets have no such
     * option.
     */
    public static void limitUnsentBytes(Channel channel) {
        if (channel instanceof SocketChannel && !(channel instanceof NioSocketChannel)) {
            channel.config().setOption(EpollChannelOption.TCP_NOTSENT_LOWAT, 64L << 10);
        }
    }

    private static Transport epoll(int eventLoops, String threadName) {
        return new Transport(
                "epoll",
                new MultiThreadIoEventLoopGroup(
                        eventLoops,
                        new DefaultThreadFactory(threadName, true),
                        EpollIoHandler.newFactory()),
                EpollServerSocketChannel.class,
                EpollSocketChannel.class);
    }

    private static Transport nio(int eventLoops, String threadName) {
        return new Transport(
                "nio",
                new MultiThreadIoEventLoopGroup(
                        eventLoops,
                        new DefaultThreadFactory(threadName, true),
                        NioIoHandler.newFactory()),
                NioServerSocketChannel.class,
                NioSocketChannel.class);
    }
}
