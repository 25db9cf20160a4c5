package io.mlog.transactions;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.partitions.Enlister;
import io.mlog.services.transactions.Enlistment;
import java.util.concurrent.CompletableFuture;

/**
 * Brings the questions of this broker's leaders to coordinators, here or elsewhere, and turns their
 * refusals into those that producers understand. No state; any thread.
 */
public final class CoordinatorQuestions implements Enlister {
    private final CoordinatorContext context;
    private final TransactionCoordinator local;

    public CoordinatorQuestions(CoordinatorContext context, TransactionCoordinator local) {
        this.context = context;
        this.local = local;
    }

    @Override
    public CompletableFuture<Void> enlist(Enlistment enlistment, int leastCoordinatorEpoch) {
        return ask(enlistment, leastCoordinatorEpoch)
                .exceptionallyCompose(failure ->
                        CompletableFuture.failedFuture(
                                MlogException.causeOf(failure) instanceof MlogException refusal
                                        ? forProducer(enlistment, refusal)
                                        : failure));
    }

    private CompletableFuture<Void> ask(Enlistment enlistment, int leastCoordinatorEpoch) {
        MetadataImage image = local.image();
        BrokerImage coordinator =
                StateTopic.partitionOf(enlistment.transactionalId(), image)
                        .filter(partition -> partition.leaderEpoch() >= leastCoordinatorEpoch)
                        .map(partition -> image.brokers().get(partition.leader()))
                        .orElse(null);
        if (coordinator == null) {
            return CompletableFuture.failedFuture(
                    new MlogException(
                            ErrorCode.COORDINATOR_NOT_AVAILABLE,
                            "the transaction coordinator is not known yet"));
        }
        return coordinator.id() == context.brokerId()
                ? local.enlist(enlistment)
                : context.peers().enlist(coordinator, enlistment);
    }

    /**
     * Producers do not expect a coordinator's errors from a leader; after NOT_ENOUGH_REPLICAS all
     * of them send again.
     */
    private static MlogException forProducer(Enlistment asked, MlogException refusal) {
        ErrorCode code =
                switch (refusal.code()) {
                    case PRODUCER_FENCED -> ErrorCode.INVALID_PRODUCER_EPOCH;
                    case CONCURRENT_TRANSACTIONS ->
                            asked.adds() ? refusal.code() : ErrorCode.NOT_ENOUGH_REPLICAS;
                    default ->
                            refusal.code().retriable()
                                    ? ErrorCode.NOT_ENOUGH_REPLICAS
                                    : refusal.code();
                };
        return new MlogException(
                code,
                "%s cannot join the transaction of producer %d in epoch %d: %s"
                        .formatted(
                                asked.partition(),
                                asked.producerId(),
                                asked.epoch(),
                                refusal.reason()));
    }
}
