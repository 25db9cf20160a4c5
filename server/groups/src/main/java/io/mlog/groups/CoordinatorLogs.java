package io.mlog.groups;

import io.mlog.services.coordinator.CoordinatorLog;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The partitions of a coordinator's topic that this broker hosts. Any thread. */
public interface CoordinatorLogs {
    /** The log of that partition, when this broker has a replica of it, leading or not. */
    Optional<CoordinatorLog> log(int partition);

    /** Raises the log start offset of a led partition. A compacted topic does not support this. */
    default CompletableFuture<?> deleteBefore(int partition, long offset) {
        return CompletableFuture.failedFuture(
                new UnsupportedOperationException("records cannot be deleted from this topic"));
    }
}
