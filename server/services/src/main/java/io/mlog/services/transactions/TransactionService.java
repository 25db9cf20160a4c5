package io.mlog.services.transactions;

import io.mlog.core.transaction.Transaction;
import io.mlog.core.transaction.TransactionVersion;
import io.mlog.core.transaction.TransactionalProducer;
import io.mlog.model.TopicPartition;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * Transactions as the edges see them. One broker, the coordinator, answers for a transactional id;
 * the others refuse with NOT_COORDINATOR. Any thread; never blocks. Futures complete within a
 * bounded time, or fail with {@link io.mlog.model.MlogException}.
 */
public interface TransactionService {
    /**
     * The broker that coordinates the id. The first call ever creates {@code __transaction_state}.
     */
    CompletableFuture<Integer> coordinatorOf(String transactionalId);

    /**
     * Gives the id to a new epoch, after aborting what an earlier one has left open.
     *
     * @param producer with the id and epoch that it has, or -1 for both
     * @param principal the user for whom a new id counts
     */
    CompletableFuture<ProducerIdentity> init(
            TransactionalProducer producer, int timeoutMs, String principal);

    /** Adds partitions to the producer's transaction, and begins that if need be. */
    CompletableFuture<Void> add(TransactionalProducer producer, List<TopicPartition> partitions);

    /** The same for the partition that keeps the group's offsets. */
    CompletableFuture<Void> addOffsets(TransactionalProducer producer, String group);

    /** Answers a partition's leader. */
    CompletableFuture<Void> enlist(Enlistment enlistment);

    /** Commits or aborts, durably; completes with what the producer is in its next transaction. */
    CompletableFuture<ProducerIdentity> end(
            TransactionalProducer producer, boolean commit, TransactionVersion version);

    /**
     * Aborts the open transaction for an operator, as its time-out would.
     *
     * @param startMs if present, no transaction with another start is aborted
     */
    CompletableFuture<Void> abort(String transactionalId, OptionalLong startMs);

    /** Writes a marker to a partition that this broker leads; completes when it is committed. */
    CompletableFuture<Void> write(MarkerCommand marker);

    /** The ids that this broker coordinates. */
    CompletableFuture<List<Transaction>> list();

    /**
     * One id; while it is being ended, with the partitions that lack their marker. Fails with
     * TRANSACTIONAL_ID_NOT_FOUND.
     */
    CompletableFuture<Transaction> describe(String transactionalId);
}
