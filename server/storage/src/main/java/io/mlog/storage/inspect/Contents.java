package io.mlog.storage.inspect;

import io.mlog.records.LogRecord;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Reads what other modules keep in a partition's files. Methods throw {@link
 * IllegalArgumentException} for bytes that are not in their format.
 */
public interface Contents {
    /** Knows no format. */
    Contents UNKNOWN = new Contents() {};

    /** Prints the body of a cluster's backup in the remote store. */
    default void backup(ByteBuffer body, Consumer<DumpLine> sink) {}

    /**
     * The first offsets of the transactions that are open in a snapshot of producers, by producer
     * id.
     */
    default Optional<Map<Long, Long>> openTransactions(ByteBuffer snapshot) {
        return Optional.empty();
    }

    /** What makes a line of each record of a segment's file, when the broker itself wrote them. */
    default Optional<Function<LogRecord, DumpLine>> recordsOf(Path segment) {
        return Optional.empty();
    }
}
