package io.mlog.broker.shares;

import io.mlog.broker.net.PeerConnection;
import io.mlog.broker.net.PeerConnections;
import io.mlog.broker.net.PeerSecurity;
import io.mlog.broker.net.Sockets;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.shares.cluster.Peers;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Pipelined requests to other brokers, whose responses come in order. It has no thread before the
 * first request. Any thread; guarded by its monitor.
 */
final class PeerExchanges implements Peers, AutoCloseable {
    private static final int MAX_RESPONSE_BYTES = 8 << 20;
    static final int MAX_PENDING = 10_000;
    private static final int CHECKS_PER_SILENCE = 12;

    /** The other broker gives up a write after 5 s, and then responds. */
    static final long SILENCE_MS = 6_000;

    private final Sockets sockets;
    private final PeerSecurity security;
    private final long silenceMs;
    private final Map<Route, Lane> lanes = new HashMap<>();
    private @Nullable PeerConnections connections;
    private boolean closed;

    private record Route(HostPort broker, int lane) {}

    /**
     * Connects to no broker yet.
     *
     * @param silenceMs after so long without a response, the pending requests of a connection fail
     */
    PeerExchanges(Sockets sockets, PeerSecurity security, long silenceMs) {
        this.sockets = sockets;
        this.security = security;
        this.silenceMs = silenceMs;
    }

    @Override
    public synchronized CompletableFuture<ByteBuffer> exchange(
            HostPort broker, int lane, ByteBuffer frame) {
        if (closed) {
            return CompletableFuture.failedFuture(
                    new MlogException(ErrorCode.NOT_READY, "the broker is stopping"));
        }
        if (connections == null) {
            connections =
                    PeerConnections.start(
                            sockets,
                            security,
                            1,
                            "mlog-share-peers",
                            MAX_RESPONSE_BYTES,
                            System::nanoTime);
        }
        PeerConnections started = connections;
        return lanes.computeIfAbsent(new Route(broker, lane), _ -> new Lane(started, broker))
                .send(frame);
    }

    /**
     * Fails every pending request. None is missed: {@link #exchange} queues its task under the
     * monitor, and the event loop runs all queued tasks before it ends.
     */
    @Override
    public void close() {
        PeerConnections started;
        List<Lane> all;
        synchronized (this) {
            closed = true;
            started = connections;
            all = List.copyOf(lanes.values());
        }
        if (started != null) {
            started.close();
            all.forEach(lane -> lane.failAll("this broker is stopping"));
        }
    }

    /** One connection. Owner: its event loop. */
    private final class Lane implements PeerConnection.Peer {
        private final HostPort broker;
        private final PeerConnection connection;
        private final ArrayDeque<CompletableFuture<ByteBuffer>> pending = new ArrayDeque<>();
        private int silentChecks;
        private boolean checking;

        Lane(PeerConnections connections, HostPort broker) {
            this.broker = broker;
            this.connection = connections.line(broker, this);
        }

        /** Any thread. */
        CompletableFuture<ByteBuffer> send(ByteBuffer frame) {
            CompletableFuture<ByteBuffer> response = new CompletableFuture<>();
            connection.execute(() -> send(frame, response));
            return response;
        }

        private void send(ByteBuffer frame, CompletableFuture<ByteBuffer> response) {
            if (pending.size() == MAX_PENDING) {
                response.completeExceptionally(failure("too many requests are pending"));
                return;
            }
            if (pending.isEmpty()) {
                silentChecks = 0;
            }
            pending.addLast(response);
            connection.send(frame);
            if (!checking) {
                checking = true;
                connection.after(silenceMs / CHECKS_PER_SILENCE, this::check);
            }
        }

        @Override
        public void frame(ByteBuffer payload) {
            silentChecks = 0;
            CompletableFuture<ByteBuffer> response = pending.pollFirst();
            if (response != null) {
                response.complete(ByteBuffer.allocate(payload.remaining()).put(payload).flip());
            }
        }

        @Override
        public void lost(PeerConnection.Failure failure, String reason) {
            failAll(reason);
        }

        private void check() {
            silentChecks++;
            if (!pending.isEmpty() && silentChecks > CHECKS_PER_SILENCE) {
                connection.hangUp();
                failAll("no response within " + silenceMs + " ms");
            }
            checking = !pending.isEmpty();
            if (checking) {
                connection.after(silenceMs / CHECKS_PER_SILENCE, this::check);
            }
        }

        private void failAll(String reason) {
            List<CompletableFuture<ByteBuffer>> failed = List.copyOf(pending);
            pending.clear();
            failed.forEach(response -> response.completeExceptionally(failure(reason)));
        }

        private MlogException failure(String reason) {
            return new MlogException(
                    ErrorCode.REQUEST_TIMED_OUT,
                    "the broker at " + broker + " is unreachable: " + reason);
        }
    }
}
