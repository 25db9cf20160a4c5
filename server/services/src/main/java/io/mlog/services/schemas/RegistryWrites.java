package io.mlog.services.schemas;

import io.mlog.services.security.Caller;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Authorizes the records that a client produces to the schema registry's topic. Any thread; never
 * blocks.
 */
public interface RegistryWrites {
    /**
     * Checks batches against the registry's state, on the topic's leader. The batches must not
     * change until the result is complete.
     *
     * @return the log end offset at which the batches may be appended; fails with
     *     TOPIC_AUTHORIZATION_FAILED, or with a retriable error
     */
    CompletableFuture<Long> authorize(Caller caller, ByteBuffer batches, LongSupplier logEndOffset);
}
