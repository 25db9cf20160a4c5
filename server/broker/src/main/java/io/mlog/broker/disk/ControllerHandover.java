package io.mlog.broker.disk;

import io.mlog.broker.life.MetadataHeir;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.metadata.quorum.MetadataQuorum;
import io.mlog.core.replication.DiskTrust.Verdict;
import io.mlog.core.replication.SlowDisks;
import io.mlog.model.PeerId;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers the controller role away from a bad disk, because a controller commits only the entries
 * that its own disk has taken.
 *
 * <p>With a slow disk, the broker leaves the ISRs first. That costs one fsync for each command. The
 * transfer costs several, for the new term and the vote, and until they are done the broker can
 * neither propose nor learn a change of leaders.
 *
 * <p>Owned by the thread of {@link DiskHealth}. Does not block.
 */
final class ControllerHandover {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerHandover.class);

    /** Bounds the wait for ISR changes that never come, as when another replica lags. */
    static final long MAX_WAIT_MS = 10_000;

    private final int self;
    private final MetadataLog log;
    private final MetadataQuorum quorum;
    private CompletableFuture<?> transfer = CompletableFuture.completedFuture(null);
    private boolean avoided;
    private long avoidedSinceMs;

    ControllerHandover(int self, MetadataLog log, MetadataQuorum quorum) {
        this.self = self;
        this.log = log;
        this.quorum = quorum;
    }

    /** Starts a transfer if one is due. */
    void step(Verdict verdict, SlowDisks disks, long nowMs) {
        if (!avoided) {
            avoidedSinceMs = nowMs;
        }
        avoided = disks.avoided().contains(self);
        if (!transfer.isDone() || !quorum.quorumLeadership().leading()) {
            return;
        }
        if (verdict == Verdict.STALLED) {
            transferTo(_ -> true);
        } else if (!disks.heirs().isEmpty()
                && (nowMs - avoidedSinceMs >= MAX_WAIT_MS || !isLeavingAnIsr(disks))) {
            transferTo(voter -> isHeir(voter, disks));
        }
    }

    private boolean isLeavingAnIsr(SlowDisks disks) {
        for (TopicImage topic : log.image().topicsByName().values()) {
            for (PartitionImage partition : topic.partitions()) {
                long others =
                        partition.isr().stream()
                                .filter(id -> !disks.avoided().contains(id))
                                .count();
                if (partition.isr().contains(self)
                        && others >= topic.minInsyncReplicas(partition.replicationFactor())) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean isHeir(PeerId voter, SlowDisks disks) {
        return log.image()
                .broker(voter.nodeId())
                .filter(broker -> disks.heirs().contains(broker.id()))
                .isPresent();
    }

    private void transferTo(Predicate<PeerId> suitable) {
        MetadataHeir.find(log, quorum)
                .filter(suitable)
                .ifPresent(heir -> {
                    LOG.warn("transferring the controller role to {}", heir.nodeId());
                    transfer = quorum.transferLeadership(heir);
                });
    }
}
