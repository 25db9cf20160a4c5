package io.mlog.broker.life;

import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.quorum.MetadataQuorum;
import io.mlog.model.PeerId;
import io.mlog.model.Plural;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A clean stop: first hands this broker's partitions over to other brokers, while these can still
 * fetch records from it, then the leadership of the metadata. Each step has a time limit, after
 * which the stop continues; the other brokers then detect the loss themselves. Used once, by the
 * thread that stops the broker.
 */
public final class ControlledShutdown {
    private static final Logger LOG = LoggerFactory.getLogger(ControlledShutdown.class);

    /** {@code Retry} is not used, because this is the interval of a blocking poll. */
    private static final long ASK_AGAIN_MS = 100;

    private final BrokerSession.Identity identity;
    private final MetadataLog log;
    private final MetadataQuorum quorum;
    private final LongSupplier monotonicMs;

    /** The shutdown of this boot. */
    public ControlledShutdown(
            BrokerSession.Identity identity,
            MetadataLog log,
            MetadataQuorum quorum,
            LongSupplier monotonicMs) {
        this.identity = identity;
        this.log = log;
        this.quorum = quorum;
        this.monotonicMs = monotonicMs;
    }

    /**
     * Hands over; blocks.
     *
     * @param patienceMs time limit for partitions, and again for the metadata
     */
    public void handOver(long patienceMs) {
        try {
            if (othersServe()) {
                leavePartitions(monotonicMs.getAsLong() + patienceMs);
            }
            leaveMetadata(patienceMs);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean othersServe() {
        return log.image().brokers().values().stream()
                .anyMatch(broker -> broker.id() != identity.brokerId() && broker.active());
    }

    private void leavePartitions(long deadlineMs) throws InterruptedException {
        int left = Integer.MAX_VALUE;
        while (left > 0 && monotonicMs.getAsLong() < deadlineMs) {
            try {
                CommandResult result =
                        await(
                                log.submit(
                                        new MetadataCommand.BeginShutdown(
                                                identity.brokerId(), identity.bootEpoch())),
                                deadlineMs - monotonicMs.getAsLong());
                left = Math.min(left(result), ledWithOtherReplicas());
            } catch (ExecutionException | TimeoutException e) {
                LOG.debug("partition leadership has not been transferred yet", e);
            }
            if (left > 0) {
                TimeUnit.MILLISECONDS.sleep(ASK_AGAIN_MS); // there is no event when an ISR grows
            }
        }
        if (left > 0) {
            LOG.warn(
                    "this broker is stopping while it still leads {}: no other replica is in sync",
                    left == Integer.MAX_VALUE ? "partitions" : Plural.of(left, "partition"));
        }
    }

    /** No wait brings another leader to a partition with one replica. */
    private int ledWithOtherReplicas() {
        return (int)
                log.image().topicsInOrder().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .filter(partition -> partition.leader() == identity.brokerId())
                        .filter(partition -> partition.replicas().size() > 1)
                        .count();
    }

    private static int left(CommandResult result) {
        return switch (result) {
            case CommandResult.Done(
                            long index,
                            CommandResult.Outcome.LeadershipsLeft(int leaderships)) ->
                    leaderships;
            case CommandResult.Done done ->
                    throw new IllegalStateException("a shutdown gave " + done.outcome());
            case CommandResult.Refused refused -> {
                LOG.debug("skipping the controlled shutdown: {}", refused.message());
                yield 0; // another boot has replaced this one, or it is fenced: it leads nothing
            }
        };
    }

    private void leaveMetadata(long patienceMs) throws InterruptedException {
        Optional<PeerId> heir = MetadataHeir.find(log, quorum);
        if (!quorum.quorumLeadership().leading() || heir.isEmpty()) {
            return;
        }
        try {
            await(quorum.transferLeadership(heir.get()), patienceMs);
            LOG.info("{} is now the controller", heir.get().nodeId());
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn(
                    "could not transfer the controller role to {}: {}",
                    heir.get().nodeId(),
                    e.toString());
        }
    }

    private static <T> T await(CompletableFuture<T> future, long patienceMs)
            throws InterruptedException, ExecutionException, TimeoutException {
        return future.get(Math.max(1, patienceMs), TimeUnit.MILLISECONDS);
    }
}
