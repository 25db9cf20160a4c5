package io.mlog.transactions;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.transaction.Transaction;
import io.mlog.core.transaction.TransactionState;
import io.mlog.core.transaction.TransactionVersion;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.services.runtime.Retry;
import io.mlog.services.transactions.MarkerCommand;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the markers of one decided transaction to the leaders of its partitions, and tries each
 * until it is committed, its topic is deleted, or the coordinator ends. Owner: the coordinator's
 * thread.
 */
final class MarkerDelivery {
    private static final Logger LOG = LoggerFactory.getLogger(MarkerDelivery.class);
    private static final Retry RETRY = new Retry(10, 500);
    private static final long WARN_AFTER_MS = 30_000;

    private final CoordinatorContext context;
    private final Supplier<MetadataImage> metadata;
    private final Transaction transaction;
    private final Set<TopicPartition> missing;
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private long warnAtMs;

    MarkerDelivery(
            CoordinatorContext context, Supplier<MetadataImage> metadata, Transaction transaction) {
        this.context = context;
        this.metadata = metadata;
        this.transaction = transaction;
        this.missing = new TreeSet<>(transaction.partitions());
        this.warnAtMs = context.timer().nowMs() + WARN_AFTER_MS;
    }

    void start(int coordinatorEpoch, long serial) {
        boolean commit = transaction.state() == TransactionState.PREPARE_COMMIT;
        boolean raisesEpoch = transaction.version() == TransactionVersion.V2;
        for (TopicPartition partition : transaction.partitions()) {
            send(
                    new MarkerCommand(
                            partition,
                            transaction.producerId(),
                            transaction.epoch(),
                            commit,
                            coordinatorEpoch,
                            raisesEpoch,
                            serial),
                    1);
        }
        if (missing.isEmpty()) {
            context.execute(() -> done.complete(null));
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
        return transaction.withPartitions(missing);
    }

    private void send(MarkerCommand marker, int attempt) {
        if (!done.isDone()) {
            write(marker)
                    .whenComplete((written, failure) ->
                            context.execute(() -> answered(marker, attempt, failure)));
        }
    }

    private CompletableFuture<Void> write(MarkerCommand marker) {
        MetadataImage image = metadata.get();
        Optional<PartitionImage> partition = image.partition(marker.partition());
        if (partition.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        BrokerImage leader = image.brokers().get(partition.get().leader());
        if (leader == null) {
            return CompletableFuture.failedFuture(
                    new MlogException(
                            ErrorCode.LEADER_NOT_AVAILABLE, "the partition has no leader"));
        }
        MarkerCommand addressed = marker.inLeaderEpoch(partition.get().leaderEpoch());
        return leader.id() == context.brokerId()
                ? context.markers().write(addressed)
                : context.peers().write(leader, addressed);
    }

    private void answered(MarkerCommand marker, int attempt, @Nullable Throwable failure) {
        if (failure == null || isOvertaken(failure)) {
            missing.remove(marker.partition());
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
        return MlogException.causeOf(failure) instanceof MlogException refusal
                && refusal.code() == ErrorCode.INVALID_PRODUCER_EPOCH;
    }
}
