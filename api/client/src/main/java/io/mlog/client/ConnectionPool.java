package io.mlog.client;

import io.mlog.client.net.Connector;
import io.mlog.model.HostPort;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;

/**
 * One connection to each broker in use. Owned by the event loop.
 *
 * <p>At the limit of connections, the one that has been idle for longest is closed. When none is
 * idle, the attempt fails.
 */
final class ConnectionPool {
    private static final String CLOSED = "this client was closed";

    private final Connector connector;
    private final ConnectionConfig config;
    private final LongSupplier clock;
    private final IntConsumer beforeResponse;
    private final Map<HostPort, RpcConnection> connections = new HashMap<>();
    private boolean closed;

    ConnectionPool(
            Connector connector,
            ConnectionConfig config,
            LongSupplier clock,
            IntConsumer beforeResponse) {
        this.beforeResponse = beforeResponse;
        this.connector = connector;
        this.clock = clock;
        this.config = config;
    }

    /** Uses the connection to a broker, or fails with {@link AttemptFailedException}. */
    <T> CompletableFuture<T> with(
            HostPort address, Function<RpcConnection, CompletableFuture<T>> use) {
        assert connector.loop().inEventLoop();
        RpcConnection connection = connections.get(address);
        if (connection == null || !connection.isOpen()) {
            connections.remove(address);
            Optional<String> obstacle = obstacle();
            if (obstacle.isPresent()) {
                return CompletableFuture.failedFuture(
                        new AttemptFailedException(obstacle.get(), false));
            }
            connection =
                    new RpcConnection(
                            connector,
                            address,
                            config,
                            clock,
                            beforeResponse,
                            ended -> connections.remove(address, ended));
            connections.put(address, connection);
        }
        return use.apply(connection);
    }

    /** Closes every connection and opens no more. */
    void close() {
        assert connector.loop().inEventLoop();
        closed = true;
        List.copyOf(connections.values()).forEach(connection -> connection.close(CLOSED));
    }

    private Optional<String> obstacle() {
        if (closed) {
            return Optional.of(CLOSED);
        }
        if (connections.size() >= config.maxConnections() && !closeLongestIdle()) {
            return Optional.of("all " + config.maxConnections() + " connections are busy");
        }
        return Optional.empty();
    }

    private boolean closeLongestIdle() {
        Optional<RpcConnection> longest =
                connections.values().stream()
                        .filter(RpcConnection::isIdle)
                        .min(Comparator.comparingLong(RpcConnection::lastUsedNanos));
        longest.ifPresent(connection -> {
            connections.remove(connection.address());
            connection.close(
                    "the client reached maxConnections and closed its least recently used connection");
        });
        return longest.isPresent();
    }
}
