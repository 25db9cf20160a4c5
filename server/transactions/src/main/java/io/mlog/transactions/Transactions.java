package io.mlog.transactions;

import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.transaction.Transaction;
import io.mlog.core.transaction.TransactionVersion;
import io.mlog.core.transaction.TransactionalProducer;
import io.mlog.features.InternalTopicCreation;
import io.mlog.groups.OffsetsTopic;
import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopic;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.services.groups.GroupService;
import io.mlog.services.topics.NewTopic;
import io.mlog.services.topics.TopicService;
import io.mlog.services.transactions.Enlistment;
import io.mlog.services.transactions.MarkerCommand;
import io.mlog.services.transactions.ProducerIdentity;
import io.mlog.services.transactions.TransactionService;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Answers the edges about transactions: refuses them until every broker knows them, creates the
 * topics that they need, and passes the rest to this broker's coordinator. Any thread.
 */
public final class Transactions implements TransactionService {
    private final TransactionCoordinator coordinator;
    private final MarkerWriter markers;
    private final GroupService groups;
    private final InternalTopicCreation stateTopic;

    /**
     * Answers with {@code coordinator}.
     *
     * @param topics may create {@code __transaction_state}
     * @param replicas of that topic, once there are so many brokers
     */
    public Transactions(
            TransactionCoordinator coordinator,
            MarkerWriter markers,
            TopicService topics,
            GroupService groups,
            int replicas) {
        this.coordinator = coordinator;
        this.markers = markers;
        this.groups = groups;
        this.stateTopic =
                new InternalTopicCreation(
                        topics, NewTopic.internal(InternalTopic.TRANSACTION_STATE, replicas));
    }

    @Override
    public CompletableFuture<Integer> coordinatorOf(String transactionalId) {
        return attempt(stateTopic::topic)
                .thenApply(topic ->
                        leader(transactionalId, StateTopic.partitionOf(transactionalId, topic)));
    }

    private static int leader(String id, PartitionImage partition) {
        if (!partition.hasLeader()) {
            throw new MlogException(
                    ErrorCode.COORDINATOR_NOT_AVAILABLE,
                    "transactional id '%s' is stored in %s-%d, which has no leader: its in-sync replicas %s are offline"
                            .formatted(
                                    id,
                                    InternalTopics.TRANSACTION_STATE,
                                    partition.partition(),
                                    partition.isr()));
        }
        return partition.leader();
    }

    @Override
    public CompletableFuture<ProducerIdentity> init(
            TransactionalProducer producer, int timeoutMs, String principal) {
        return coordinator.init(producer, timeoutMs, principal);
    }

    @Override
    public CompletableFuture<Void> add(
            TransactionalProducer producer, List<TopicPartition> partitions) {
        return coordinator.add(producer, partitions, TransactionVersion.V1);
    }

    /** The group may be the cluster's first; clients take an unknown partition for final here. */
    @Override
    public CompletableFuture<Void> addOffsets(TransactionalProducer producer, String group) {
        TopicPartition partition =
                new TopicPartition(OffsetsTopic.NAME, OffsetsTopic.partitionFor(group));
        return groups.coordinatorOf(group)
                .thenCompose(created ->
                        coordinator.image().partition(partition).isPresent()
                                ? add(producer, List.of(partition))
                                : CompletableFuture.failedFuture(
                                        new MlogException(
                                                ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
                                                partition + " is being created; retry")));
    }

    @Override
    public CompletableFuture<Void> enlist(Enlistment enlistment) {
        return coordinator.enlist(enlistment);
    }

    @Override
    public CompletableFuture<ProducerIdentity> end(
            TransactionalProducer producer, boolean commit, TransactionVersion version) {
        return coordinator.end(producer, commit, version);
    }

    @Override
    public CompletableFuture<Void> abort(String transactionalId, OptionalLong startMs) {
        return coordinator.abort(transactionalId, startMs);
    }

    @Override
    public CompletableFuture<Void> write(MarkerCommand marker) {
        return attempt(() -> {
            StateTopic.refuseTransactionsIn(marker.partition());
            if (marker.producerId() < 0 || marker.epoch() < 0) {
                throw new MlogException(
                        ErrorCode.INVALID_REQUEST,
                        "there is no producer %d with epoch %d"
                                .formatted(marker.producerId(), marker.epoch()));
            }
            return markers.write(marker);
        });
    }

    @Override
    public CompletableFuture<List<Transaction>> list() {
        return coordinator.list();
    }

    @Override
    public CompletableFuture<Transaction> describe(String transactionalId) {
        return coordinator.describe(transactionalId);
    }

    private static <T> CompletableFuture<T> attempt(Supplier<CompletableFuture<T>> call) {
        try {
            return call.get();
        } catch (MlogException error) {
            return CompletableFuture.failedFuture(error);
        }
    }
}
