package io.mlog.services.records;

import io.mlog.records.BadRecords;
import io.mlog.records.Room;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Checks the values of produced records against the schema registry. Any thread; never blocks. */
public interface ValueValidation {
    /**
     * Checks batches whose format is valid, if that is quick.
     *
     * @param full whether the payloads are checked, and not only their schema IDs
     */
    Verdict validateNow(String topic, boolean full, ByteBuffer batches, Room room);

    /**
     * Checks the batches on another thread, in turns with other users and topics. They must not
     * change until the result is complete. It is empty if all are valid, and fails with a retriable
     * error if the registry is unavailable.
     */
    CompletableFuture<Optional<BadRecords>> validateLater(
            String principal, String topic, boolean full, ByteBuffer batches);

    /**
     * The result of {@link #validateNow}.
     *
     * @param decided false if {@link #validateLater} must decide
     */
    record Verdict(boolean decided, Optional<BadRecords> bad) {
        public static final Verdict VALID = new Verdict(true, Optional.empty());
        public static final Verdict LATER = new Verdict(false, Optional.empty());
    }
}
