package io.mlog.shares.cluster;

import io.mlog.model.HostPort;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/** Sends Kafka requests to other brokers, with this broker's identity. Any thread. */
@FunctionalInterface
public interface Peers {
    /**
     * Sends a frame with its length, and returns the response frame without its length. Fails with
     * REQUEST_TIMED_OUT if the broker cannot be reached or stays silent.
     *
     * @param lane requests with the same number share a connection, so their responses wait for
     *     each other
     */
    CompletableFuture<ByteBuffer> exchange(HostPort broker, int lane, ByteBuffer frame);
}
