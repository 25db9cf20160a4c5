package io.mlog.broker.net;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;

/**
 * The one port of a broker: accepts connections from {@link #bind} on, serves requests from {@link
 * #serve} on, and answers pending requests before {@link #close} ends the connections. Only the
 * thread that starts and stops the broker calls its methods.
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
    private final Channel channel;
    private final long answerMs;

    private Listener(Transport transport, ListenerContext context, Channel channel, long answerMs) {
        this.transport = transport;
        this.context = context;
        this.channel = channel;
        this.answerMs = answerMs;
    }

    /**
     * Binds the port. HTTP is answered at once, JSON by the service for the time before {@link
     * #serve}, Kafka only after {@link #serve}.
     *
     * @param eventLoops threads; 0 takes one for each processor, {@value #MOST_LOOPS} at most
     * @throws IOException when the port is not available; the message names flag, address and a
     *     remedy
     */
    public static Listener bind(
            ListenAddress address,
            Sockets sockets,
            int eventLoops,
            ConnectionLimits limits,
            ListenerServices services)
            throws IOException {
        int loops = eventLoops == 0 ? defaultLoops() : eventLoops;
        return bind(address, Transport.of(sockets, loops, THREADS), limits, services, ANSWER_MS);
    }

    /** The same over any transport, with {@code answerMs} as the time for pending answers. */
    static Listener bind(
            ListenAddress address,
            Transport transport,
            ConnectionLimits limits,
            ListenerServices services,
            long answerMs)
            throws IOException {
        ListenerContext context = ListenerContext.of(limits, services, System::nanoTime);
        try {
            return new Listener(transport, context, bind(address, transport, context), answerMs);
        } catch (IOException e) {
            transport.loops().shutdownGracefully(0, 0, TimeUnit.MILLISECONDS);
            throw e;
        }
    }

    private static Channel bind(ListenAddress address, Transport transport, ListenerContext context)
            throws IOException {
        ChannelFuture bound =
                new ServerBootstrap()
                        .group(transport.loops())
                        .channel(transport.serverChannel())
                        .option(ChannelOption.SO_BACKLOG, BACKLOG)
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .childOption(ChannelOption.TCP_NODELAY, true)
                        .childOption(ChannelOption.SO_KEEPALIVE, true)
                        .handler(new AcceptLimit(context.limits().maxConnections()))
                        .childHandler(new ConnectionInitializer(context))
                        .bind(address.toSocketAddress())
                        .awaitUninterruptibly();
        if (bound.isSuccess()) {
            bound.channel().pipeline().addLast(new AcceptFailures(System::nanoTime));
            return bound.channel();
        }
        throw address.refused(bound.cause());
    }

    /** The port that was bound. */
    public int port() {
        return ((InetSocketAddress) channel.localAddress()).getPort();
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
     * Frees the port and takes no more requests; connections end when their requests are answered,
     * at the latest with {@link #close}. Idempotent; not on an event loop.
     */
    public void retire() {
        channel.close().awaitUninterruptibly();
        context.connections().end();
    }

    /** As {@link #retire}, but every connection is closed at once, without its answers. */
    public void drop() {
        retire();
        context.connections().forEach(open -> open.channel().close().awaitUninterruptibly());
    }

    /**
     * Frees the port, waits for the answers to accepted requests, {@value #ANSWER_MS} ms at most in
     * a broker, and closes every connection. Idempotent; not on an event loop.
     */
    @Override
    public void close() {
        retire();
        awaitAnswers();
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
