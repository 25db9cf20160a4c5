package io.mlog.transactions;

import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.KeptStep;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.KeptTransactions;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.transaction.Transaction;
import io.mlog.core.transaction.TransactionState;
import io.mlog.core.transaction.TransactionVersion;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.services.runtime.Retry;
import io.mlog.services.transactions.MarkerCommand;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the markers of one decided transaction to the leaders of its partitions, and tries each
 * until it is committed, its topic is gone for good, or the coordinator ends. A marker follows its
 * topic's ID to another name. For a deleted topic that is kept, the outcome goes into the metadata
 * instead ({@link KeptTransactions}). Owner: {@link CoordinatorContext#owner}.
 */
final class MarkerDelivery {
    private static final Logger LOG = LoggerFactory.getLogger(MarkerDelivery.class);
    private static final Retry RETRY = new Retry(10, 500);
    private static final long WARN_AFTER_MS = 30_000;

    private final CoordinatorContext context;
    private final Supplier<MetadataImage> metadata;
    private final Transaction transaction;
    private final int statePartition;
    private final Set<MarkerCommand> missing = new LinkedHashSet<>();

    /** One metadata command serves all partitions of a deleted topic. */
    private final Map<TopicId, CompletableFuture<Void>> recorded = new HashMap<>();

    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private long warnAtMs;

    MarkerDelivery(
            CoordinatorContext context,
            Supplier<MetadataImage> metadata,
            Transaction transaction,
            int statePartition) {
        this.context = context;
        this.metadata = metadata;
        this.transaction = transaction;
        this.statePartition = statePartition;
        this.warnAtMs = context.timer().nowMs() + WARN_AFTER_MS;
    }

    void start(int coordinatorEpoch, long serial) {
        boolean commit = transaction.state() == TransactionState.PREPARE_COMMIT;
        boolean raisesEpoch = transaction.version() == TransactionVersion.V2;
        for (TopicPartition partition : transaction.partitions()) {
            MarkerCommand marker =
                    new MarkerCommand(
                            partition,
                            transaction.producerId(),
                            transaction.epoch(),
                            commit,
                            coordinatorEpoch,
                            raisesEpoch,
                            serial);
            Set<TopicId> ids = transaction.idsOf(partition.topic());
            if (ids.isEmpty()) {
                missing.add(marker);
            }
            // The order of a set differs between runs, which the simulation cannot allow.
            ids.stream()
                    .sorted(Comparator.comparing(TopicId::toString))
                    .forEach(id -> missing.add(marker.to(partition, id, -1)));
        }
        missing.forEach(marker -> send(marker, 1));
        if (missing.isEmpty()) {
            context.executeShort(() -> done.complete(null));
        }
    }

    /**
     * Completes, in a turn of its own, when no marker is missing; cancel it to end the delivery.
     */
    CompletableFuture<Void> done() {
        return done;
    }

    /** The transaction with the partitions that lack their marker. */
    Transaction rest() {
        return transaction.withPartitions(missing.stream().map(MarkerCommand::partition).toList());
    }

    private void send(MarkerCommand marker, int attempt) {
        if (!done.isDone()) {
            write(marker)
                    .whenComplete((written, failure) ->
                            context.executeShort(() -> onResponse(marker, attempt, failure)));
        }
    }

    private CompletableFuture<Void> write(MarkerCommand marker) {
        MetadataImage image = metadata.get();
        KeptTopic kept = image.kept().topics().get(marker.topicId());
        if (kept != null) {
            return image.kept().transactions().containsKey(kept.id())
                    ? recordOutcome(kept, marker)
                    : CompletableFuture.completedFuture(null);
        }
        int index = marker.partition().partition();
        TopicImage topic = topicOf(marker, image).orElse(null);
        if (topic == null || index >= topic.partitions().size()) {
            return CompletableFuture.completedFuture(null);
        }
        PartitionImage partition = topic.partitions().get(index);
        BrokerImage leader = image.brokers().get(partition.leader());
        if (leader == null) {
            return CompletableFuture.failedFuture(
                    new MlogException(
                            ErrorCode.LEADER_NOT_AVAILABLE, "the partition has no leader"));
        }
        MarkerCommand addressed =
                marker.to(
                        new TopicPartition(topic.name(), index),
                        topic.id(),
                        partition.leaderEpoch());
        return leader.id() == context.brokerId()
                ? context.markers().write(addressed)
                : context.peers().write(leader, addressed);
    }

    /** The name counts if the ID is unknown, as it can be after a restore. */
    private static Optional<TopicImage> topicOf(MarkerCommand marker, MetadataImage image) {
        return image.topic(marker.topicId()).or(() -> image.topic(marker.partition().topic()));
    }

    private CompletableFuture<Void> recordOutcome(KeptTopic kept, MarkerCommand marker) {
        CompletableFuture<Void> result = recorded.get(kept.id());
        if (result == null || result.isCompletedExceptionally()) {
            var step =
                    new KeptStep.EndTransaction(
                            kept.id(),
                            new KeptTransactions.Outcome(
                                    marker.producerId(), kept.lastEpoch(), marker.commit()),
                            statePartition,
                            marker.coordinatorEpoch());
            result =
                    context.metadataLog()
                            .apply(new MetadataCommand.ChangeKept(step))
                            .thenAccept(response -> {
                                if (response instanceof CommandResult.Refused rejection) {
                                    throw rejection.toException();
                                }
                            });
            recorded.put(kept.id(), result);
        }
        return result;
    }

    private void onResponse(MarkerCommand marker, int attempt, @Nullable Throwable failure) {
        if (failure == null || isOvertaken(failure)) {
            missing.remove(marker);
            if (missing.isEmpty()) {
                done.complete(null);
            }
            return;
        }
        if (context.timer().nowMs() >= warnAtMs) {
            warnAtMs = Long.MAX_VALUE;
            LOG.warn(
                    "cannot write the transaction marker of producer {} to {} (will retry): {}",
                    marker.producerId(),
                    marker.partition(),
                    MlogException.causeOf(failure).getMessage());
        }
        context.timer().after(RETRY.delayMs(attempt), () -> send(marker, attempt + 1));
    }

    /**
     * The partition has seen a later epoch of the producer, so nothing of this transaction is open
     * there.
     */
    private static boolean isOvertaken(Throwable failure) {
        return MlogException.causeOf(failure) instanceof MlogException rejection
                && rejection.code() == ErrorCode.INVALID_PRODUCER_EPOCH;
    }
}
