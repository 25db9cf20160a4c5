package io.mlog.broker.net.peer;

import io.mlog.broker.net.frames.FrameBudget;
import io.mlog.broker.net.sockets.Transport;
import io.mlog.client.net.Connector;
import io.mlog.features.client.Lane;
import io.mlog.features.client.PeerRequest;
import io.mlog.model.HostPort;
import io.mlog.services.memory.BufferMemory;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * What the connections of one lane share: the event loop, the memory for partial responses, and the
 * counters. Any thread; the event loop owns the pools.
 */
final class PeerConnections {
    private static final int KAFKA_CONNECT_MS = 3_000;
    private static final int JSON_CONNECT_MS = 1_000;
    private static final String STOPPING = "this broker is stopping";

    private final Lane lane;
    private final Connector connector;
    private final PeerSecurity security;
    private final FrameBudget budget;
    private final LongAdder bytesIn = new LongAdder();
    private final LongAdder bytesOut = new LongAdder();
    private final LongAdder pendingRequests = new LongAdder();
    private final Map<HostPort, PeerPool> pools = new HashMap<>();

    PeerConnections(
            Lane lane,
            Transport transport,
            PeerSecurity security,
            LongSupplier nanoTime,
            BufferMemory buffers) {
        this.lane = lane;
        this.connector =
                new Connector(
                        transport.loops().next(),
                        transport.clientChannel(),
                        lane.protocol() == Lane.Protocol.JSON ? JSON_CONNECT_MS : KAFKA_CONNECT_MS,
                        Map.of(),
                        nanoTime);
        this.security = security;
        this.budget = FrameBudget.forResponses(buffers, lane.maxResponseBytes());
    }

    <R> CompletableFuture<R> send(HostPort address, PeerRequest<R> request) {
        CompletableFuture<R> response = new CompletableFuture<>();
        connector.execute(() -> {
            if (isClosed()) {
                response.completeExceptionally(request.failure(address, STOPPING));
            } else {
                pools.computeIfAbsent(address, _ -> new PeerPool(this, address))
                        .send(request, response);
            }
        });
        return response;
    }

    void remove(HostPort address, PeerPool unused) {
        pools.remove(address, unused);
    }

    /** Called after the event loop has ended. */
    void failAll() {
        pools.values().forEach(pool -> pool.failAll(STOPPING));
    }

    boolean isClosed() {
        return connector.loop().isShuttingDown();
    }

    Connector connector() {
        return connector;
    }

    Lane lane() {
        return lane;
    }

    PeerSecurity security() {
        return security;
    }

    FrameBudget budget() {
        return budget;
    }

    LongAdder bytesIn() {
        return bytesIn;
    }

    LongAdder bytesOut() {
        return bytesOut;
    }

    LongAdder pendingRequests() {
        return pendingRequests;
    }
}
