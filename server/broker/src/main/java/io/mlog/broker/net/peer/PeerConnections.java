package io.mlog.broker.net.peer;

import io.mlog.broker.net.frames.FrameBudget;
import io.mlog.broker.net.sockets.Transport;
import io.mlog.features.client.Lane;
import io.mlog.features.client.PeerRequest;
import io.mlog.model.HostPort;
import io.mlog.services.memory.BufferMemory;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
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
    private final Transport transport;
    private final EventLoop loop;
    private final PeerSecurity security;
    private final FrameBudget budget;
    private final LongSupplier nanoTime;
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
        this.transport = transport;
        this.loop = transport.loops().next();
        this.security = security;
        this.nanoTime = nanoTime;
        this.budget = FrameBudget.forResponses(buffers, lane.maxResponseBytes());
    }

    <R> CompletableFuture<R> send(HostPort address, PeerRequest<R> request) {
        CompletableFuture<R> response = new CompletableFuture<>();
        execute(() -> {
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
        return loop.isShuttingDown();
    }

    /** Runs a task on the event loop, unless the loop has ended. */
    void execute(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException stopped) {
            // All connections are closed, so the task is not needed.
        }
    }

    /** The same after a delay. */
    void after(long delayMs, Runnable task) {
        try {
            loop.schedule(task, delayMs, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException stopped) {
            // As above.
        }
    }

    boolean inEventLoop() {
        return loop.inEventLoop();
    }

    Bootstrap bootstrap() {
        return new Bootstrap()
                .group(loop)
                .channel(transport.clientChannel())
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true)
                .option(
                        ChannelOption.CONNECT_TIMEOUT_MILLIS,
                        lane.protocol() == Lane.Protocol.JSON ? JSON_CONNECT_MS : KAFKA_CONNECT_MS);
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

    long nanoTime() {
        return nanoTime.getAsLong();
    }
}
