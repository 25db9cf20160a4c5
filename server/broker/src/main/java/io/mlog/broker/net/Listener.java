package io.mlog.broker.net;

import io.mlog.broker.net.sockets.AcceptFailures;
import io.mlog.broker.net.sockets.Sockets;
import io.mlog.broker.net.sockets.Transport;
import io.mlog.client.net.InProcessAddress;
import io.mlog.services.cluster.AdvertisedAddresses;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The ports of a broker for clients and gossip: accepts connections from {@link #bind} on, serves
 * requests from {@link #serve} on, and answers pending requests before {@link #close} ends the
 * connections. Only the thread that starts and stops the broker calls its methods.
 */
public final class Listener implements AutoCloseable {
    /** Connections that the kernel keeps until they are accepted. */
    private static final int BACKLOG = 1024;

    /** How long the close waits for pending answers, unless set otherwise. */
    static final long ANSWER_MS = 500;

    /** Name of the event loops' threads. */
    static final String THREADS = "mlog-net";

    private static final long POLL_MS = 5;

    /** Most event loops by default: disk and network limit their work. */
    private static final int MOST_LOOPS = 4;

    private final Transport transport;
    private final ListenerContext context;
    private final long answerMs;
    private final AcceptLimit acceptLimit;

    /** The listening sockets by listener name. Filled before {@link #bind} returns. */
    private final Map<String, Channel> ports = new HashMap<>();

    private Optional<EventLoopGroup> gossipLoop = Optional.empty();

    private Listener(Transport transport, ListenerContext context, long answerMs) {
        this.transport = transport;
        this.context = context;
        this.answerMs = answerMs;
        this.acceptLimit = new AcceptLimit(context.limits().maxConnections());
    }

    /**
     * Binds the ports. HTTP is answered at once, JSON by the service for the time before {@link
     * #serve}, Kafka only after {@link #serve}. The limits apply to all ports together.
     *
     * @param eventLoops threads; 0 takes one for each processor, {@value #MOST_LOOPS} at most
     * @throws IOException when a port is not available; the message names flag, address and a
     *     remedy
     */
    public static Listener bind(
            List<ListenAddress> addresses,
            Sockets sockets,
            int eventLoops,
            ConnectionLimits limits,
            ListenerServices services)
            throws IOException {
        int loops = eventLoops == 0 ? defaultLoops() : eventLoops;
        return bind(addresses, Transport.of(sockets, loops, THREADS), limits, services, ANSWER_MS);
    }

    /** The same over any transport, with {@code answerMs} as the time for pending answers. */
    static Listener bind(
            List<ListenAddress> addresses,
            Transport transport,
            ConnectionLimits limits,
            ListenerServices services,
            long answerMs)
            throws IOException {
        Listener listener =
                new Listener(
                        transport,
                        ListenerContext.of(limits, services, System::nanoTime),
                        answerMs);
        try {
            for (ListenAddress address : addresses) {
                listener.open(address);
            }
            return listener;
        } catch (IOException e) {
            listener.close();
            throw e;
        }
    }

    private void open(ListenAddress address) throws IOException {
        ChannelFuture bound =
                new ServerBootstrap()
                        .group(transport.loops())
                        .channel(transport.serverChannel())
                        .option(ChannelOption.SO_BACKLOG, BACKLOG)
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .childOption(ChannelOption.TCP_NODELAY, true)
                        .childOption(ChannelOption.SO_KEEPALIVE, true)
                        .childAttr(Peers.LISTENER, address.listener())
                        .handler(acceptLimit)
                        .childHandler(
                                new ConnectionInitializer(
                                        context, address.gossip().map(this::gossipTarget)))
                        .bind(address.toSocketAddress())
                        .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw address.refused(bound.cause());
        }
        bound.channel().pipeline().addLast(new AcceptFailures(System::nanoTime));
        ports.put(address.listener(), bound.channel());
        address.gossip().ifPresent(gossip -> gossip.bound(port(address.listener())));
    }

    private GossipDetector.Target gossipTarget(GossipPort port) {
        EventLoopGroup loop = transport.withOwnLoop("mlog-gossip-net").loops();
        gossipLoop = Optional.of(loop);
        return new GossipDetector.Target(port, loop, acceptLimit);
    }

    /** The client port, for clients in this process. Their connections count like all others. */
    public SocketAddress inProcess() {
        Channel port = Objects.requireNonNull(ports.get(AdvertisedAddresses.CLIENT_PORT));
        InetAddress bound = ((InetSocketAddress) port.localAddress()).getAddress();
        InetAddress host = bound.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : bound;
        return new InProcessAddress(
                new InetSocketAddress(host, port()),
                accepted -> {
                    if (!port.isOpen()) {
                        return false;
                    }
                    accepted.pipeline()
                            .addLast(new ConnectionInitializer(context, Optional.empty()));
                    transport.loops().register(accepted);
                    return true;
                });
    }

    /** The client port that was bound. */
    public int port() {
        return port(AdvertisedAddresses.CLIENT_PORT);
    }

    /** The port that was bound for a {@link ListenAddress#listener}. */
    public int port(String listener) {
        return ((InetSocketAddress) Objects.requireNonNull(ports.get(listener)).localAddress())
                .getPort();
    }

    /** Name of the kind of sockets, {@code epoll} or {@code nio}. */
    public String transport() {
        return transport.name();
    }

    /** How many connections are open. */
    public int connections() {
        return context.connections().count();
    }

    /** Serves requests from now on, waiting ones first. Called once. */
    public void serve(RequestServices serving) {
        context.gate().open(serving);
        context.connections().forEach(Connection::resume);
    }

    /**
     * Frees the ports and takes no more requests; connections end when their requests are answered,
     * at the latest with {@link #close}. Idempotent; not on an event loop.
     */
    public void retire() {
        ports.values().forEach(port -> port.close().awaitUninterruptibly());
        context.connections().end();
    }

    /** As {@link #retire}, but every connection is closed at once, without its answers. */
    public void drop() {
        retire();
        context.connections().forEach(open -> open.channel().close().awaitUninterruptibly());
    }

    /**
     * Frees the ports, waits for the answers to accepted requests, {@value #ANSWER_MS} ms at most
     * in a broker, and closes every connection. Idempotent; not on an event loop.
     */
    @Override
    public void close() {
        retire();
        awaitAnswers();
        // The end of an event loop closes only its sockets.
        context.connections().forEach(open -> open.channel().close());
        gossipLoop.ifPresent(loop ->
                loop.shutdownGracefully(0, 0, TimeUnit.MILLISECONDS).awaitUninterruptibly());
        transport.loops().shutdownGracefully(0, 0, TimeUnit.MILLISECONDS).awaitUninterruptibly();
    }

    private void awaitAnswers() {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(answerMs);
        try {
            while (context.connections().count() > 0 && System.nanoTime() < deadline) {
                Thread.sleep(POLL_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static int defaultLoops() {
        return Math.min(MOST_LOOPS, Runtime.getRuntime().availableProcessors());
    }
}
