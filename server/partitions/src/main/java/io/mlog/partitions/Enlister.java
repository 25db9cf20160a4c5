package io.mlog.partitions;

import io.mlog.services.transactions.Enlistment;
import java.util.concurrent.CompletableFuture;

/** Brings a leader's question to the coordinator of the transaction. Any thread; never blocks. */
public interface Enlister {
    /**
     * Completes when the partition is in the transaction. Else it fails, in a bounded time, with
     * what a producer is told.
     *
     * @param leastCoordinatorEpoch an earlier coordinator is not asked
     */
    CompletableFuture<Void> enlist(Enlistment enlistment, int leastCoordinatorEpoch);
}
