package io.mlog.partitions;

import java.util.concurrent.CompletableFuture;

/** Makes DeleteRecords final while the records that retention removes are kept. Any thread. */
public interface RecordErasure {
    /** Completes when no undeletion can return the records below the offset. Does not block. */
    CompletableFuture<Void> eraseBelow(Partition partition, long offset);
}
