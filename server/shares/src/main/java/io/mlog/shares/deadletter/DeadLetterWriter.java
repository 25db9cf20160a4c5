package io.mlog.shares.deadletter;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.util.concurrent.CompletableFuture;

/** Writes records to dead-letter topics. Any thread; does not block. */
@FunctionalInterface
public interface DeadLetterWriter {
    /**
     * Writes the first records, as many as fit into one batch and at least one, with {@code
     * acks=all}.
     *
     * @return the last offset that was written
     */
    CompletableFuture<Long> write(DeadLetters letters);

    /** Whether a write failed because of the configuration, so that retrying cannot help. */
    static boolean isPermanent(MlogException failure) {
        return failure.code() == ErrorCode.INVALID_CONFIG;
    }
}
