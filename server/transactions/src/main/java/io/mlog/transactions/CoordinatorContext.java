package io.mlog.transactions;

import io.mlog.core.clock.DeletionClock;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.transaction.TransactionLimits;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.runtime.SerialTasks;
import io.mlog.services.runtime.Timer;
import io.mlog.services.transactions.ProducerIdentity;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What the coordinator of a broker works with.
 *
 * @param owner owns the coordinator's state
 * @param timer runs its tasks on the owner
 * @param producerIds gives ids that nobody had before
 * @param metadataLog submits a command, as {@code MetadataLog.submit} does
 */
public record CoordinatorContext(
        int brokerId,
        TransactionLimits limits,
        MemoryBudget memory,
        SerialTasks owner,
        Timer timer,
        InstantSource clock,
        DeletionClock deletionClock,
        Supplier<CompletableFuture<ProducerIdentity>> producerIds,
        Function<MetadataCommand, CompletableFuture<CommandResult>> metadataLog,
        MarkerWriter markers,
        TransactionPeers peers) {
    /** Runs {@code task} on the owner, soon. It may wait for a read from the disk. */
    void execute(Runnable task) {
        owner.execute(task);
    }

    /** The same for a step of one transaction, which then needs no thread of its own. */
    void executeShort(Runnable task) {
        owner.executeShort(task);
    }
}
