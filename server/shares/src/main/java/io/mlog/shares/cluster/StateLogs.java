package io.mlog.shares.cluster;

import io.mlog.services.CoordinatorLog;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The partitions of {@code __share_group_state} that this broker hosts. Any thread. */
public interface StateLogs {
    /** The log of that partition, if this broker has a replica of it. */
    Optional<CoordinatorLog> log(int partition);

    /** Raises the log start offset of a partition that this broker leads. */
    CompletableFuture<?> deleteBefore(int partition, long offset);
}
