package io.mlog.broker.net.peer;

import io.mlog.client.net.BrokerConnection;
import io.mlog.client.net.Failure;
import io.mlog.features.client.Lane;
import io.mlog.model.HostPort;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Numbered requests to another broker, whose responses arrive in order. When one request fails, all
 * pending requests fail, and the next request connects again. Owner: the event loop.
 */
public final class PeerPipeline {
    private final PeerConnections connections;
    private final HostPort address;
    private final Consumer<PeerPipeline> whenUnused;
    private @Nullable PeerConnection connection;
    private int lastCorrelationId;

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
        void failed(Failure.Kind kind, String reason);
    }

    /**
     * @param whenUnused called when the connection has failed, or was closed for being idle
     */
    PeerPipeline(PeerConnections connections, HostPort address, Consumer<PeerPipeline> whenUnused) {
        this.connections = connections;
        this.address = address;
        this.whenUnused = whenUnused;
    }

    /** Sends a request after the pending ones. It neither completes nor fails within this call. */
    public void send(Request request, long timeoutMs) {
        int correlationId = ++lastCorrelationId;
        ByteBuffer frame = request.encode(correlationId);
        if (connection == null) {
            connection = new PeerConnection(connections, address, this::ended);
        }
        connection.send(new Numbered(connection, correlationId, frame, request), timeoutMs);
    }

    /** Runs a task on the event loop, unless the client is closed. Any thread. */
    public void execute(Runnable task) {
        connections.connector().execute(task);
    }

    /** Closes the connection, and drops the pending requests without running their callbacks. */
    public void close() {
        if (connection != null) {
            connection.abandon();
            connection = null;
        }
    }

    boolean hasCurrentCertificates() {
        return connection == null || connection.hasCurrentCertificates();
    }

    private void ended() {
        connection = null;
        whenUnused.accept(this);
    }

    private record Numbered(PeerConnection sentOn, int id, ByteBuffer frame, Request request)
            implements BrokerConnection.Request<ByteBuffer> {
        @Override
        public ByteBuf encode(long unused, ByteBufAllocator allocator) {
            return sentOn.counted(frame);
        }

        @Override
        public void received(ByteBuffer payload) throws IOException {
            // A JSON connection has only one request at a time.
            if (sentOn.protocol() == Lane.Protocol.KAFKA) {
                checkCorrelationId(payload);
            }
            request.received(id, payload);
        }

        private void checkCorrelationId(ByteBuffer payload) throws IOException {
            if (payload.remaining() < Integer.BYTES) {
                throw new IOException("the response is too short for a correlation id");
            }
            int found = payload.getInt(payload.position());
            if (found != id) {
                throw new IOException(
                        "received a response to request %d, but the oldest pending request is %d"
                                .formatted(found, id));
            }
        }

        @Override
        public void failed(Failure failure, boolean written) {
            if (!sentOn.isAbandoned()) {
                request.failed(failure.kind(), sentOn.reason(failure));
            }
        }
    }
}
