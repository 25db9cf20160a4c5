package io.mlog.shares.deadletter;

import java.util.concurrent.CompletableFuture;

/** Writes records to dead-letter topics. Any thread; does not block. */
@FunctionalInterface
public interface DeadLetterWriter {
    /**
     * Writes the first records, as many as fit into one batch and at least one, with {@code
     * acks=all}.
     *
     * @return the last offset that was written; fails with {@link UnusableTopicException} if
     *     retrying cannot help
     */
    CompletableFuture<Long> write(DeadLetters letters);
}
