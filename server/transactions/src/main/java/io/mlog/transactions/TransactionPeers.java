package io.mlog.transactions;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.services.transactions.Enlistment;
import io.mlog.services.transactions.MarkerCommand;
import java.util.concurrent.CompletableFuture;

/**
 * Calls to other brokers. Any thread; never blocks. Each future ends in a bounded time; after a
 * failure the call may have arrived, or arrive later.
 */
public interface TransactionPeers {
    /** See {@link io.mlog.services.transactions.TransactionService#enlist}. */
    CompletableFuture<Void> enlist(BrokerImage coordinator, Enlistment enlistment);

    /** See {@link io.mlog.services.transactions.TransactionService#write}. */
    CompletableFuture<Void> write(BrokerImage leader, MarkerCommand marker);
}
