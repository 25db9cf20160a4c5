package io.mlog.broker.net.peer;

import io.mlog.client.net.Failure;
import io.mlog.features.client.Lane;
import io.mlog.features.client.PeerRequest;
import io.mlog.model.HostPort;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The connections of one lane to one broker. A request takes a connection for itself, so that a
 * slow request delays no other; only requests with the same ordering key are pipelined. Owner: the
 * lane's event loop.
 */
final class PeerPool {
    static final int MAX_IDLE = 16;

    private final PeerConnections connections;
    private final HostPort address;

    /** The most recently used comes first, so that the others expire. */
    private final ArrayDeque<PeerPipeline> idle = new ArrayDeque<>();

    private final Map<Integer, PeerPipeline> ordered = new HashMap<>();
    private final Set<Attempt<?>> pending = new HashSet<>();

    PeerPool(PeerConnections connections, HostPort address) {
        this.connections = connections;
        this.address = address;
    }

    <R> void send(PeerRequest<R> request, CompletableFuture<R> response) {
        Lane lane = connections.lane();
        if (pending.size() >= lane.maxPending()) {
            response.completeExceptionally(
                    request.failure(
                            address,
                            "too many requests are pending in the lane %s (%d)"
                                    .formatted(lane.name(), pending.size())));
            return;
        }
        PeerPipeline reused = null;
        PeerPipeline pipeline;
        if (request.orderingKey().isPresent()) {
            pipeline =
                    ordered.computeIfAbsent(request.orderingKey().getAsInt(), _ -> newPipeline());
        } else {
            if (!idle.isEmpty() && !idle.element().hasCurrentCertificates()) {
                closeIdle();
            }
            reused = idle.poll();
            pipeline = reused == null ? newPipeline() : reused;
        }
        Attempt<R> attempt = new Attempt<>(request, response, pipeline, reused != null);
        pending.add(attempt);
        connections.pendingRequests().increment();
        try {
            pipeline.send(attempt, request.timeoutMs());
        } catch (RuntimeException notEncoded) {
            attempt.end();
            response.completeExceptionally(notEncoded);
        }
    }

    /** Called after the event loop has ended. */
    void failAll(String reason) {
        pending.forEach(attempt ->
                attempt.response.completeExceptionally(attempt.request.failure(address, reason)));
        pending.clear();
    }

    private PeerPipeline newPipeline() {
        return new PeerPipeline(
                connections,
                address,
                unused -> {
                    idle.remove(unused);
                    ordered.values().remove(unused);
                    // The failed requests of the connection end first, and may be sent again.
                    connections
                            .connector()
                            .execute(() -> {
                                if (pending.isEmpty() && idle.isEmpty() && ordered.isEmpty()) {
                                    connections.remove(address, this);
                                }
                            });
                });
    }

    private void closeIdle() {
        idle.forEach(PeerPipeline::close);
        idle.clear();
    }

    private final class Attempt<R> implements PeerPipeline.Request {
        private final PeerRequest<R> request;
        private final CompletableFuture<R> response;
        private final PeerPipeline pipeline;
        private final boolean reused;

        Attempt(
                PeerRequest<R> request,
                CompletableFuture<R> response,
                PeerPipeline pipeline,
                boolean reused) {
            this.request = request;
            this.response = response;
            this.pipeline = pipeline;
            this.reused = reused;
        }

        @Override
        public ByteBuffer encode(int correlationId) {
            return request.encoder().apply(correlationId);
        }

        @Override
        public void received(int correlationId, ByteBuffer payload) throws IOException {
            R decoded;
            try {
                decoded = request.decoder().apply(correlationId, payload);
            } catch (RuntimeException e) {
                throw new IOException("the response cannot be read: " + e, e);
            }
            end();
            if (request.orderingKey().isEmpty()) {
                idle.push(pipeline);
                if (idle.size() > MAX_IDLE) {
                    idle.removeLast().close();
                }
            }
            response.complete(decoded);
        }

        @Override
        public void failed(Failure.Kind kind, String reason) {
            end();
            // After a power cut or a network partition, the idle connections are dead too.
            closeIdle();
            if (reused
                    && kind == Failure.Kind.CLOSED
                    && connections.lane().idempotent()
                    && !connections.isClosed()) {
                send(request, response);
            } else {
                response.completeExceptionally(request.failure(address, reason));
            }
        }

        private void end() {
            pending.remove(this);
            connections.pendingRequests().decrement();
        }
    }
}
