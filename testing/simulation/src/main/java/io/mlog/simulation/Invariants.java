package io.mlog.simulation;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.replication.IsrMember;
import io.mlog.model.InternalTopics;
import io.mlog.partitions.LeaderStatus;
import io.mlog.partitions.Partition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The invariants, checked after every event with more knowledge than any broker has: all disks and
 * all decisions.
 *
 * <ol>
 *   <li>What is below a high watermark is the same on every replica, byte for byte, for ever; a
 *       high watermark does not go back while a process runs, and nothing below it is truncated.
 *   <li>What was acknowledged with acks=all, or read by a consumer, is below a high watermark.
 *   <li>Every batch that was ever committed is on the disk of every broker in the last in-sync set,
 *       and so of every broker that may be elected; when a leader commits, also of every broker in
 *       a set that it proposed on that partition epoch.
 *   <li>A leader commits only with at least the minimum number of in-sync replicas.
 *   <li>The committed sequences of an idempotent producer have no gap.
 *   <li>No leader sends a lower high watermark than was sent in its epoch or an earlier one.
 *   <li>Records that a process had flushed are still there after a restart.
 *   <li>A producer is answered within its timeout ({@link VirtualProducer}).
 *   <li>A transaction has one outcome, in all partitions and for its producer ({@link Intent}).
 *   <li>A replica's last stable offset agrees with its log.
 *   <li>Readers of committed records get those, and no others ({@link StableConsumer}).
 *   <li>After DeleteRecords was acknowledged, no log of the last ISR starts below that offset, also
 *       after restarts, elections and changes of the set.
 * </ol>
 *
 * <p>{@link TierInvariants} adds those of tiered storage, {@link SimulatedLink} those of links, and
 * {@link MistakenDeletions} those of undeletions.
 */
final class Invariants {
    private final Machines machines;
    private final Counts counts;
    private final Intents intents = new Intents();
    private final List<CommittedRecords> partitions = new ArrayList<>();
    private final List<List<ReplicaWatch>> watches = new ArrayList<>();
    private final List<Runnable> later = new ArrayList<>();
    private final List<PartitionImage> decided = new ArrayList<>();

    private final Optional<TierInvariants> tier;

    Invariants(Machines machines, Counts counts) {
        this.machines = machines;
        this.counts = counts;
        for (int index = 0; index < machines.settings().partitions(); index++) {
            CommittedRecords records =
                    new CommittedRecords(
                            machines.settings().partition(index).toString(),
                            new LoggedTransactions(index, intents));
            List<ReplicaWatch> replicas = new ArrayList<>();
            for (SimulatedBroker broker : machines.all()) {
                replicas.add(new ReplicaWatch(broker, index, records, counts));
            }
            partitions.add(records);
            watches.add(replicas);
        }

        machines.quorum().listen(this::decided);
        tier =
                machines.settings()
                        .tiers()
                        .map(_ -> new TierInvariants(machines, partitions, counts));
    }

    /** Only for a cluster with a remote store. */
    TierInvariants tier() {
        return tier.orElseThrow();
    }

    /** Compares the replicas of a partition with the source of a link. */
    void link(CopiedRecords copied) {
        watches.get(copied.partition()).forEach(watch -> watch.link(copied));
    }

    Intents intents() {
        return intents;
    }

    CommittedRecords records(int partition) {
        return partitions.get(partition);
    }

    /** Adds a check for the end of this event, when the committed batches are known. */
    void later(Runnable check) {
        later.add(check);
    }

    private void decided(MetadataImage image) {
        List<PartitionImage> present = new ArrayList<>();
        image.topic(Settings.TOPIC_ID).ifPresent(topic -> present.addAll(topic.partitions()));
        image.topic(InternalTopics.TRANSACTION_STATE)
                .ifPresent(topic -> present.addAll(topic.partitions()));
        for (int i = 0; i < Math.min(present.size(), decided.size()); i++) {
            PartitionImage before = decided.get(i);
            PartitionImage after = present.get(i);
            if (after.leaderEpoch() != before.leaderEpoch() && after.hasLeader()) {
                counts.one(Counts.Kind.ELECTIONS);
            }
            for (int broker : before.replicas()) {
                if (!after.replicas().contains(broker)) {
                    machines.broker(broker)
                            .replicaRemoved(i, image.appliedIndex(), after.partitionEpoch());
                }
            }
            if (!after.isr().containsAll(before.isr())) {
                counts.one(Counts.Kind.ISR_SHRINKS);
            }
            if (!before.isr().containsAll(after.isr())) {
                counts.one(Counts.Kind.ISR_GROWTHS);
            }
        }
        decided.clear();
        decided.addAll(present);
    }

    /** Throws a {@link Violation} when an invariant does not hold. */
    void check() {
        for (int index = 0; index < partitions.size(); index++) {
            CommittedRecords records = partitions.get(index);
            for (ReplicaWatch each : watches.get(index)) {
                LeaderStatus committed = each.look();
                if (committed != null) {
                    checkMaximal(index, each, committed);
                }
                each.checkStable();
            }
            watches.get(index).forEach(ReplicaWatch::findPartlyCommittedGap);
            records.checkAcknowledged();
            if (index < decided.size()) {
                checkCommitted(index, records.end());
                checkDeleted(index, records.logStart());
            }
        }
        tier.ifPresent(TierInvariants::check);
        if (!later.isEmpty()) {
            later.forEach(Runnable::run);
            later.clear();
        }
    }

    /** Checks that all replicas are equal and in sync, with all committed batches and no others. */
    void checkAtRest() {
        intents.checkAtRest();
        for (int index = 0; index < partitions.size(); index++) {
            for (SimulatedBroker each : machines.replicasOf(index)) {
                watches.get(index).get(each.id() - 1).checkWhole();
            }
            counts.add(Counts.Kind.BATCHES_COMMITTED, partitions.get(index).size());
        }
    }

    private void checkCommitted(int index, long end) {
        PartitionImage now = decided.get(index);
        for (int member : now.lastSet()) {
            long safe = machines.broker(member).safeOffset(index);
            boolean lossy = machines.broker(member).isLossy(index, end);
            if (safe < watches.get(index).get(member - 1).requiredEnd() && !lossy) {
                throw new Violation(
                        "%s: everything below %d is committed, but broker %d of the last in-sync set %s has %d on disk: %s"
                                .formatted(
                                        machines.settings().partition(index),
                                        end,
                                        member,
                                        now.lastSet(),
                                        safe,
                                        now));
            }
        }
    }

    /** An unclean leader with an empty log serves from the start of the remote log. */
    private static long startOffset(Partition replica) {
        long localStart = replica.log().logStartOffset();
        return localStart == replica.log().logEndOffset()
                ? Math.max(localStart, replica.tiered().startOffset())
                : localStart;
    }

    private void checkDeleted(int index, long acknowledged) {
        if (acknowledged == 0) {
            return;
        }
        PartitionImage now = decided.get(index);
        for (int member : now.lastSet()) {
            SimulatedBroker broker = machines.broker(member);
            BrokerLife life = broker.life();
            Partition open = life == null ? null : life.partition(index);
            if (open != null && startOffset(open) < acknowledged && broker.hasKnownDisk()) {
                throw new Violation(
                        "%s: the deletion below %d was acknowledged, but the log of broker %d of the last ISR starts at %d: %s"
                                .formatted(
                                        open.name(),
                                        acknowledged,
                                        member,
                                        open.log().logStartOffset(),
                                        now));
            }
        }
    }

    private void checkMaximal(int index, ReplicaWatch leader, LeaderStatus status) {
        Set<IsrMember> proposed =
                machines.proposals()
                        .membersOf(
                                machines.settings().partition(index),
                                status.leaderEpoch(),
                                status.partitionEpoch());
        for (IsrMember member : proposed) {
            SimulatedBroker broker = machines.broker(member.brokerId());
            long safe = broker.safeOffset(index);
            if (safe < leader.highWatermark()
                    && !broker.hasLostRecordsSince(member.bootEpoch(), index)
                    && !broker.wasRemovedAfter(index, status.partitionEpoch())) {
                throw new Violation(
                        "%s commits up to %d, but broker %d, which it proposed for the ISR, has %d on disk"
                                .formatted(
                                        leader.who(), leader.highWatermark(), broker.id(), safe));
            }
        }
    }
}
