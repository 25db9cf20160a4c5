package io.mlog.client.net;

import io.mlog.model.HostPort;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Opens channels to brokers, on one event loop.
 *
 * @param inProcess the {@link InProcessAddress} of each broker that is reached without a socket
 * @hidden For mlog's own modules.
 */
public record Connector(
        EventLoop loop,
        Class<? extends SocketChannel> sockets,
        int timeoutMs,
        Map<HostPort, SocketAddress> inProcess,
        LongSupplier nanoTime) {
    /** Runs a task on the event loop. After the loop has ended, no connection needs the task. */
    public void execute(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException stopped) {
            // The owner of the loop fails the remaining requests.
        }
    }

    /** Both callbacks run on the event loop. {@code prepare} runs before the channel connects. */
    void open(HostPort address, Consumer<Channel> prepare, Consumer<Throwable> failed) {
        Bootstrap bootstrap =
                new Bootstrap()
                        .group(loop)
                        .disableResolver()
                        .handler(
                                new ChannelInitializer<>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        prepare.accept(channel);
                                    }
                                });
        SocketAddress local = inProcess.get(address);
        if (local != null) {
            watch(bootstrap.channelFactory(InProcessChannel::new).connect(local), failed);
            return;
        }
        bootstrap
                .channel(sockets)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, timeoutMs)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true);
        Runnable connect = () -> resolveAndConnect(bootstrap, address, failed);
        if (NetUtil.isValidIpV4Address(address.host())
                || NetUtil.isValidIpV6Address(address.host())) {
            connect.run();
        } else {
            // The system's resolver blocks. A virtual thread would slow the start of a command.
            Thread.ofPlatform().name("mlog-lookup").daemon().start(connect);
        }
    }

    private void resolveAndConnect(
            Bootstrap bootstrap, HostPort address, Consumer<Throwable> failed) {
        try {
            var resolved =
                    new InetSocketAddress(InetAddress.getByName(address.host()), address.port());
            execute(() -> watch(bootstrap.connect(resolved), failed));
        } catch (UnknownHostException unknown) {
            execute(() -> failed.accept(unknown));
        }
    }

    /** If no socket could be created, the listener runs on another thread. */
    private void watch(ChannelFuture connecting, Consumer<Throwable> failed) {
        connecting.addListener(connected -> {
            if (connected.isSuccess()) {
                return;
            }
            if (loop.inEventLoop()) {
                failed.accept(connected.cause());
            } else {
                execute(() -> failed.accept(connected.cause()));
            }
        });
    }
}
