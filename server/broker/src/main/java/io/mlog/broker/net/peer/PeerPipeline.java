package io.mlog.broker.net.peer;

import io.mlog.features.client.Lane;
import io.mlog.model.HostPort;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The pending requests of one connection to another broker. It numbers the requests, matches the
 * responses, which arrive in order, and closes a connection that is silent or idle. When one
 * request fails, all pending requests fail, and the next request connects again. Owner: the event
 * loop.
 *
 * <p>A timeout counts from the last received byte, so a large response may take long on a slow
 * network. Requests share one timer, so a request that gets its response schedules none.
 */
public final class PeerPipeline {
    private final PeerConnections connections;
    private final PeerConnection connection;
    private final Consumer<PeerPipeline> whenUnused;
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();
    private int lastCorrelationId;
    private boolean checking;
    private long checkAtNanos;

    /** A request and its callbacks, which run on the event loop. */
    public interface Request {
        /** Returns the complete frame, including its length prefix. */
        ByteBuffer encode(int correlationId);

        /**
         * Handles the response. The payload excludes the length prefix, and is valid only during
         * the call.
         *
         * @throws IOException if the response is malformed; {@link #failed} is then called
         */
        void received(int correlationId, ByteBuffer payload) throws IOException;

        /** There will be no response. The other broker may have received the request. */
        void failed(Failure failure, String reason);
    }

    /** Why a request got no response. */
    public enum Failure {
        /** The connection could not be opened, or was reset or closed. */
        BROKEN,
        /** No byte arrived within the timeout. */
        SILENT,
        /** The received bytes are not a valid response. */
        MALFORMED
    }

    private record Pending(int correlationId, long sentNanos, long timeoutMs, Request request) {}

    /**
     * @param whenUnused called when the connection has failed, or was closed for being idle
     */
    PeerPipeline(PeerConnections connections, HostPort address, Consumer<PeerPipeline> whenUnused) {
        this.connections = connections;
        this.whenUnused = whenUnused;
        this.connection = new PeerConnection(connections, address, this);
    }

    /** Sends a request after the pending ones. It neither completes nor fails within this call. */
    public void send(Request request, long timeoutMs) {
        int correlationId = ++lastCorrelationId;
        ByteBuffer frame = request.encode(correlationId);
        pending.add(new Pending(correlationId, connections.nanoTime(), timeoutMs, request));
        connection.send(frame);
        scheduleCheck();
    }

    /** Runs a task on the event loop, unless the client is closed. Any thread. */
    public void execute(Runnable task) {
        connections.execute(task);
    }

    /** Closes the connection, and drops the pending requests without running their callbacks. */
    public void close() {
        pending.clear();
        checking = false;
        connection.disconnect();
    }

    boolean hasCurrentCertificates() {
        return connection.hasCurrentCertificates();
    }

    void received(ByteBuffer payload) {
        Pending oldest = pending.poll();
        if (oldest == null) {
            fail(Failure.MALFORMED, "received a response while no request is pending");
            return;
        }
        try {
            // A JSON connection has only one request at a time.
            if (connections.lane().protocol() == Lane.Protocol.KAFKA) {
                checkCorrelationId(oldest.correlationId, payload);
            }
            scheduleCheck();
            oldest.request.received(oldest.correlationId, payload);
        } catch (IOException malformed) {
            pending.addFirst(oldest);
            fail(Failure.MALFORMED, String.valueOf(malformed.getMessage()));
        }
    }

    private static void checkCorrelationId(int expected, ByteBuffer payload) throws IOException {
        if (payload.remaining() < Integer.BYTES) {
            throw new IOException("the response is too short for a correlation id");
        }
        int found = payload.getInt(payload.position());
        if (found != expected) {
            throw new IOException(
                    "received a response to request %d, but the oldest pending request is %d"
                            .formatted(found, expected));
        }
    }

    void fail(Failure failure, String reason) {
        List<Pending> failed = List.copyOf(pending);
        close();
        whenUnused.accept(this);
        failed.forEach(each -> each.request.failed(failure, reason));
    }

    /** When the oldest request times out, or the connection has been idle for too long. */
    private long deadlineNanos() {
        Pending oldest = pending.peek();
        return oldest == null
                ? connection.lastByteNanos()
                        + TimeUnit.MILLISECONDS.toNanos(connections.lane().idleMs())
                : Math.max(oldest.sentNanos, connection.lastByteNanos())
                        + TimeUnit.MILLISECONDS.toNanos(oldest.timeoutMs);
    }

    private void scheduleCheck() {
        long atNanos = deadlineNanos();
        if (!checking || atNanos - checkAtNanos < 0) {
            checking = true;
            checkAtNanos = atNanos;
            connections.after(
                    TimeUnit.NANOSECONDS.toMillis(atNanos - connections.nanoTime()) + 1,
                    () -> check(atNanos));
        }
    }

    private void check(long scheduledAtNanos) {
        if (!checking || scheduledAtNanos != checkAtNanos) {
            return;
        }
        checking = false;
        if (connections.nanoTime() - deadlineNanos() < 0) {
            scheduleCheck();
        } else if (pending.isEmpty()) {
            close();
            whenUnused.accept(this);
        } else {
            fail(Failure.SILENT, "no response within " + pending.element().timeoutMs + " ms");
        }
    }
}
