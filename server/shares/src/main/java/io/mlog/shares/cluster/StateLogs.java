package io.mlog.shares.cluster;

import io.mlog.groups.CoordinatorLogs;
import java.util.concurrent.CompletableFuture;

/** The partitions of {@code __share_group_state} that this broker hosts. Any thread. */
public interface StateLogs extends CoordinatorLogs {
    @Override
    CompletableFuture<?> deleteBefore(int partition, long offset);
}
