package io.mlog.broker.net.peer;

import io.mlog.broker.net.sockets.Sockets;
import io.mlog.broker.net.sockets.Transport;
import io.mlog.features.client.BrokerClient;
import io.mlog.features.client.Lane;
import io.mlog.features.client.PeerRequest;
import io.mlog.features.client.Route;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import io.mlog.services.memory.BufferMemory;
import io.mlog.services.metrics.MetricSource;
import io.mlog.services.metrics.Samples;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/** The {@link BrokerClient} on Netty's event loops. Any thread; only {@link #close} blocks. */
public final class NetworkBrokerClient implements BrokerClient, MetricSource, AutoCloseable {
    private final Sockets sockets;
    private final PeerSecurity security;
    private final LongSupplier nanoTime;
    private final BufferMemory buffers;
    private final Map<String, Transport> loops = new HashMap<>(); // guarded by this
    private final Map<String, PeerConnections> lanes = new HashMap<>(); // guarded by this
    private boolean closed; // guarded by this

    /**
     * @param security the TLS and the credentials for the cluster
     */
    public NetworkBrokerClient(
            Sockets sockets, PeerSecurity security, LongSupplier nanoTime, BufferMemory buffers) {
        this.buffers = buffers;
        this.sockets = sockets;
        this.security = security;
        this.nanoTime = nanoTime;
    }

    @Override
    public <R extends RpcResponse> CompletableFuture<R> call(
            Lane lane, Route route, RpcRequest<R> request, int timeoutMs) {
        assert lane.protocol() == Lane.Protocol.JSON;
        PeerRequest<ByteBuffer> framed =
                PeerRequest.undecoded(
                        request.type(),
                        OptionalInt.empty(),
                        timeoutMs,
                        _ -> PeerJson.encode(request));
        Executor ownThread = task -> Thread.ofVirtual().name(lane.threadName()).start(task);
        return routed(
                lane,
                route,
                address ->
                        submit(lane, address, framed)
                                .handleAsync(
                                        (payload, failure) -> {
                                            if (failure != null) {
                                                throw new CompletionException(failure);
                                            }
                                            return PeerJson.decode(address, request, payload);
                                        },
                                        ownThread));
    }

    @Override
    public <R> CompletableFuture<R> send(Lane lane, Route route, PeerRequest<R> request) {
        assert lane.protocol() == Lane.Protocol.KAFKA;
        return routed(lane, route, address -> submit(lane, address, request));
    }

    /**
     * Returns a source of connections for a caller that runs on the event loop, such as a replica
     * fetcher. That caller limits its pending requests itself.
     */
    public Function<HostPort, PeerPipeline> pipelines(Lane lane) {
        PeerConnections connections = connectionsOf(lane);
        return address -> new PeerPipeline(connections, address, _ -> {});
    }

    @Override
    public synchronized void execute(Lane lane, Runnable task) {
        connectionsOf(lane).connector().execute(task);
    }

    @Override
    public boolean authenticates() {
        return !security.clusterKeys().isEmpty();
    }

    private static <R> CompletableFuture<R> routed(
            Lane lane, Route route, Function<HostPort, CompletableFuture<R>> attempt) {
        try {
            HostPort first = route.address();
            CompletableFuture<R> response = attempt.apply(first);
            if (!lane.idempotent()) {
                return response;
            }
            return response.exceptionallyCompose(failure -> {
                boolean retriable =
                        MlogException.causeOf(failure) instanceof MlogException error
                                && error.code().retriable();
                HostPort next = retriable ? route.address() : first;
                return next.equals(first) ? response : attempt.apply(next);
            });
        } catch (MlogException notSent) {
            return CompletableFuture.failedFuture(notSent);
        }
    }

    private synchronized <R> CompletableFuture<R> submit(
            Lane lane, HostPort address, PeerRequest<R> request) {
        return connectionsOf(lane).send(address, request);
    }

    private synchronized PeerConnections connectionsOf(Lane lane) {
        if (closed) {
            throw new MlogException(ErrorCode.NOT_READY, "the broker is stopping");
        }
        PeerConnections connections = lanes.get(lane.name());
        if (connections == null) {
            connections =
                    new PeerConnections(
                            lane,
                            loops.computeIfAbsent(lane.threadName(), this::newLoop),
                            security,
                            nanoTime,
                            buffers);
            lanes.put(lane.name(), connections);
        }
        assert connections.lane().equals(lane) : "two lanes are named " + lane.name();
        return connections;
    }

    private Transport newLoop(String threadName) {
        try {
            return Transport.of(sockets, 1, threadName);
        } catch (IllegalStateException noDescriptor) {
            throw new MlogException(
                    ErrorCode.NOT_READY,
                    "cannot create the event loop %s: %s"
                            .formatted(threadName, noDescriptor.getCause()));
        }
    }

    /** The memory of partially received responses. */
    public long heldBytes() {
        return sum(lane -> lane.budget().heldBytes());
    }

    private synchronized long sum(ToLongFunction<PeerConnections> value) {
        return lanes.values().stream().mapToLong(value).sum();
    }

    @Override
    public synchronized void collect(Samples samples) {
        samples.counter(
                "mlog_peer_in_bytes",
                "Bytes received on connections that this broker opened to other brokers.",
                (double) sum(lane -> lane.bytesIn().sum()));
        samples.counter(
                "mlog_peer_out_bytes",
                "Bytes sent on connections that this broker opened to other brokers.",
                (double) sum(lane -> lane.bytesOut().sum()));
        samples.gauge(
                "mlog_peer_partial_frame_bytes",
                "Memory held for partially received responses from other brokers.",
                (double) heldBytes());
        lanes.forEach((name, lane) ->
                samples.gauge(
                        "mlog_peer_pending_requests",
                        "Requests to other brokers that wait for a response, except replica fetches.",
                        (double) lane.pendingRequests().sum(),
                        "lane",
                        name));
    }

    /**
     * Closes the connections, waits for the threads, and fails the pending requests. None is
     * missed, because requests are queued under the monitor, and a loop runs its queued tasks
     * before it ends.
     */
    @Override
    public void close() {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
        }
        // The maps do not change any more.
        for (Transport transport : loops.values()) {
            transport
                    .loops()
                    .shutdownGracefully(0, 0, TimeUnit.MILLISECONDS)
                    .awaitUninterruptibly();
        }
        lanes.values().forEach(PeerConnections::failAll);
    }
}
