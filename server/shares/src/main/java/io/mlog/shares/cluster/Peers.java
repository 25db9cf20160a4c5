package io.mlog.shares.cluster;

import io.mlog.model.TopicPartition;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/** Sends Kafka requests to other brokers, with this broker's identity. Any thread. */
@FunctionalInterface
public interface Peers {
    /** Requests of different purposes never wait for each other. */
    enum Purpose {
        /** The requests for one partition of the state topic arrive in order. */
        STATE,
        DEAD_LETTERS,
        OFFSETS
    }

    /**
     * Sends a request to the partition's leader, and returns the matching response frame without
     * its length. Fails with a retriable error if there is no leader or no response.
     *
     * @param frame returns the frame with its length for a correlation ID
     */
    CompletableFuture<ByteBuffer> exchange(
            TopicPartition partition, Purpose purpose, IntFunction<ByteBuffer> frame);
}
