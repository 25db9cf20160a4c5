package io.mlog.client;

import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;

/**
 * One connection to each node in use, opened when needed and closed after a long idle time. Owned
 * by the event loop.
 *
 * <p>A connection is given out after its TLS handshake and its login, and not while it logs in
 * again.
 *
 * <p>At the limit of connections the one that has been idle for longest is closed; when none is
 * idle, the attempt fails. Names are resolved by the JDK on the loop.
 */
final class ConnectionPool {
    private final EventLoop loop;
    private final ConnectionConfig config;
    private final LongSupplier clock;
    private final IntConsumer beforeResponse;
    private final Map<HostPort, RpcConnection> open = new HashMap<>();
    private final Map<HostPort, List<CompletableFuture<RpcConnection>>> connecting =
            new HashMap<>();
    private boolean closed;

    ConnectionPool(
            EventLoop loop,
            ConnectionConfig config,
            LongSupplier clock,
            IntConsumer beforeResponse) {
        this.beforeResponse = beforeResponse;
        this.loop = loop;
        this.clock = clock;
        this.config = config;
        long checkMs = Math.max(1, config.idleTimeout().toMillis() / 2);
        loop.scheduleWithFixedDelay(this::closeIdle, checkMs, checkMs, TimeUnit.MILLISECONDS);
    }

    /**
     * A usable connection; fails with {@link AttemptFailedException}, or with {@link MlogException}
     * when TLS or the login is refused. Callers that wait for the same connection get it in the
     * order of their calls.
     */
    CompletableFuture<RpcConnection> connection(HostPort address) {
        assert loop.inEventLoop();
        RpcConnection present = open.get(address);
        if (present != null && present.isOpen()) {
            return present.isLoginDue()
                    ? logInAgain(present)
                    : CompletableFuture.completedFuture(present);
        }
        Optional<String> refusal = connecting.containsKey(address) ? Optional.empty() : refusal();
        if (refusal.isPresent()) {
            return CompletableFuture.failedFuture(new AttemptFailedException(refusal.get(), false));
        }
        CompletableFuture<RpcConnection> wanted = new CompletableFuture<>();
        List<CompletableFuture<RpcConnection>> underWay = connecting.get(address);
        if (underWay == null) {
            connecting.put(address, new ArrayList<>(List.of(wanted)));
            connect(address);
        } else {
            underWay.add(wanted);
        }
        return wanted;
    }

    /** Number of connections. */
    int size() {
        return open.size() + connecting.size();
    }

    /** Closes every connection and opens no more. */
    void close() {
        assert loop.inEventLoop();
        closed = true;
        for (RpcConnection connection : List.copyOf(open.values())) {
            connection.close("this client was closed");
        }
    }

    private Optional<String> refusal() {
        if (closed) {
            return Optional.of("this client was closed");
        }
        if (size() >= config.maxConnections() && !closeLongestIdle()) {
            return Optional.of("all " + config.maxConnections() + " connections are busy");
        }
        return Optional.empty();
    }

    private boolean closeLongestIdle() {
        Optional<RpcConnection> longest =
                open.values().stream()
                        .filter(RpcConnection::isIdle)
                        .min(Comparator.comparingLong(RpcConnection::lastUsedNanos));
        longest.ifPresent(connection ->
                remove(
                        connection,
                        "the client reached maxConnections and closed its least recently used connection"));
        return longest.isPresent();
    }

    private void closeIdle() {
        long before = clock.getAsLong() - config.idleTimeout().toNanos();
        for (RpcConnection connection : List.copyOf(open.values())) {
            if (connection.isIdle() && connection.lastUsedNanos() - before < 0) {
                remove(connection, "the idle timeout expired");
            }
        }
    }

    private void remove(RpcConnection connection, String why) {
        open.remove(connection.address(), connection);
        connection.close(why);
    }

    /** On the same connection, so that later requests cannot overtake those under way. */
    private CompletableFuture<RpcConnection> logInAgain(RpcConnection connection) {
        CompletableFuture<RpcConnection> wanted = new CompletableFuture<>();
        open.remove(connection.address());
        connecting.put(connection.address(), new ArrayList<>(List.of(wanted)));
        // A quota may keep the broker from reading for longer than it takes to connect.
        giveOutAfter(logIn(connection, config.requestTimeout()), connection);
        return wanted;
    }

    private void connect(HostPort address) {
        bootstrap(address)
                .connect(InetSocketAddress.createUnresolved(address.host(), address.port()))
                .addListener((ChannelFuture connected) -> connected(address, connected));
    }

    private void connected(HostPort address, ChannelFuture result) {
        if (result.isSuccess()) {
            RpcConnection connection = result.channel().pipeline().get(RpcConnection.class);
            result.channel().closeFuture().addListener(ended -> open.remove(address, connection));
            CompletableFuture<Boolean> encrypted =
                    config.tls().isPresent()
                            ? connection.handshake()
                            : CompletableFuture.completedFuture(true);
            giveOutAfter(
                    encrypted.thenCompose(_ -> logIn(connection, config.connectTimeout())),
                    connection);
        } else {
            AttemptFailedException failure =
                    new AttemptFailedException(
                            "cannot connect to %s (%s)".formatted(address, reason(result.cause())),
                            false);
            takeWaiting(address).forEach(each -> each.completeExceptionally(failure));
        }
    }

    private CompletableFuture<Boolean> logIn(RpcConnection connection, Duration timeout) {
        return config.login().isEmpty()
                ? CompletableFuture.completedFuture(true)
                : new LoginExchange(connection, config.login().get(), timeout, clock).run();
    }

    private void giveOutAfter(CompletableFuture<Boolean> prepared, RpcConnection connection) {
        prepared.whenComplete((_, failure) -> {
            List<CompletableFuture<RpcConnection>> waiting = takeWaiting(connection.address());
            if (failure == null) {
                adopt(connection);
                waiting.forEach(each -> each.complete(connection));
            } else {
                Throwable cause = MlogException.causeOf(failure);
                String why = String.valueOf(cause.getMessage());
                // Whatever became of the login, the requests that waited for it were not sent.
                Throwable unsent =
                        cause instanceof AttemptFailedException
                                ? new AttemptFailedException(why, false)
                                : cause;
                connection.close(why);
                waiting.forEach(each -> each.completeExceptionally(unsent));
            }
        });
    }

    private List<CompletableFuture<RpcConnection>> takeWaiting(HostPort address) {
        return Objects.requireNonNull(connecting.remove(address));
    }

    /**
     * When no socket could be made, such as for want of file descriptors, only the innermost says
     * why.
     */
    private static String reason(Throwable failure) {
        Throwable cause = failure;
        while (failure instanceof ChannelException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return String.valueOf(cause.getMessage());
    }

    private void adopt(RpcConnection connection) {
        open.put(connection.address(), connection);
        if (closed) {
            connection.close("this client was closed");
        }
    }

    private Bootstrap bootstrap(HostPort address) {
        return new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .option(
                        ChannelOption.CONNECT_TIMEOUT_MILLIS,
                        Math.toIntExact(config.connectTimeout().toMillis()))
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true)
                .handler(
                        new ChannelInitializer<Channel>() {
                            @Override
                            protected void initChannel(Channel channel) {
                                config.tls()
                                        .ifPresent(tls ->
                                                channel.pipeline()
                                                        .addLast(
                                                                tls.handler(
                                                                        address,
                                                                        config.connectTimeout())));
                                channel.pipeline()
                                        .addLast(
                                                new ResponseFrames(
                                                        config.maxFrameBytes(), beforeResponse))
                                        .addLast(
                                                new RpcConnection(
                                                        address,
                                                        channel,
                                                        config.maxInFlight(),
                                                        config.maxFrameBytes(),
                                                        clock,
                                                        config.notices()));
                            }
                        });
    }
}
