package io.mlog.simulation;

import io.mlog.broker.undelete.DeletedLogs;
import io.mlog.core.kept.KeptReplica;
import io.mlog.core.kept.ReturnPlan;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.KeptStep;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.storage.KeptState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * An operator who deletes the topic and undeletes it, again and again, with the steps of the real
 * command. The {@link Invariants} follow the topic's ID, so every committed record must be back at
 * its offset. In addition, no plan may report missing records, because no disk is lost, and no
 * earlier record may become visible after the high watermark of an exact replica.
 */
final class MistakenDeletions {
    private static final long CLEANUP_MS = 1000;
    private static final String OTHER_NAME = "rescued";

    private final Cluster cluster;
    private final Faults faults;
    private final RandomGenerator random;
    private final boolean renames;
    private final List<ExactEnd> exactEnds = new ArrayList<>();
    private boolean over;

    /** The records from {@code offset} on must have at least this leader epoch. */
    private record ExactEnd(int partition, long offset, int leaderEpoch) {}

    MistakenDeletions(Cluster cluster, Faults faults, RandomGenerator random, boolean renames) {
        this.cluster = cluster;
        this.faults = faults;
        this.random = random;
        this.renames = renames;
    }

    void begin() {
        later("deletion", this::delete);
    }

    /** Deletes no more, once the topic has its name again. */
    void end() {
        over = true;
    }

    boolean isDone() {
        return image().topic(Settings.TOPIC).isPresent();
    }

    private MetadataImage image() {
        return cluster.quorum().image();
    }

    /** Some steps follow so quickly that brokers skip the image between them. */
    private void later(String what, Runnable step) {
        int mostMicros = random.nextInt(3) == 0 ? 5_000 : 1_500_000;
        cluster.scheduler().after(1 + random.nextInt(mostMicros), what, step);
        if (!over && random.nextInt(4) == 0) {
            faults.strikeSoon();
        }
    }

    private void delete() {
        if (over && isDone()) {
            return;
        }
        String name = image().topic(Settings.TOPIC_ID).orElseThrow().name();
        decide(new MetadataCommand.DeleteTopic(name, Settings.TOPIC_ID));
        long index = image().appliedIndex();
        later("survey", () -> survey(index));
    }

    private void survey(long deletionIndex) {
        KeptTopic kept = image().kept().topic(Settings.TOPIC_ID).orElseThrow();
        List<KeptReplica> found = new ArrayList<>();
        Set<Integer> unreachable = new HashSet<>();
        for (SimulatedBroker each : cluster.machines().all()) {
            BrokerLife life = each.life();
            try {
                if (life != null && life.hasActedOn(deletionIndex) && random.nextInt(8) > 0) {
                    DeletedLogs logs = new DeletedLogs(life.directory(), each.id());
                    found.addAll(logs.list(image(), Set.of(kept.id())));
                    continue;
                }
            } catch (IOException _) {
                // The disk is full, so the broker has not kept its logs yet.
            }
            unreachable.add(each.id());
        }
        ReturnPlan plan = ReturnPlan.of(kept, found, unreachable);
        if (plan.partitions().stream().anyMatch(each -> !each.missing().isEmpty())) {
            throw new Violation("no disk was lost, but records are missing: " + plan + found);
        }
        // One in eight commands is killed before its metadata change, and is repeated.
        later(
                "undeletion",
                random.nextInt(8) == 0 ? () -> survey(deletionIndex) : () -> undelete(plan, found));
    }

    private void undelete(ReturnPlan plan, List<KeptReplica> found) {
        String name = renames && !over && random.nextInt(3) == 0 ? OTHER_NAME : Settings.TOPIC;
        decide(
                new MetadataCommand.ChangeKept(
                        new KeptStep.Undelete(Settings.TOPIC_ID, name, plan.holders())));
        cluster.counts().one(Counts.Kind.UNDELETIONS);
        int epoch = image().topic(name).orElseThrow().partitions().getFirst().leaderEpoch();
        for (KeptReplica log : found) {
            if (log.exact()) {
                exactEnds.add(new ExactEnd(log.partition(), log.committedOffset(), epoch));
                if (log.committedOffset() < log.endOffset()) {
                    cluster.counts().one(Counts.Kind.UNCOMMITTED_RECORDS_NOT_UNDELETED);
                }
            }
        }
        cluster.scheduler().after(random.nextInt(3_000_000), "pause", this::begin);
    }

    private void decide(MetadataCommand command) {
        if (cluster.quorum().apply(command) instanceof CommandResult.Refused rejected) {
            throw new Violation(command + " is rejected: " + rejected.message());
        }
    }

    void checkAtRest() {
        for (ExactEnd end : exactEnds) {
            CommittedRecords records = cluster.invariants().records(end.partition());
            int next = records.countBelow(end.offset());
            if (next < records.size() && records.batch(next).leaderEpoch() < end.leaderEpoch()) {
                throw new Violation(
                        "%s is committed, although the deletion had %s"
                                .formatted(records.batch(next), end));
            }
        }
        // A broker removes an unused kept log once it has applied its own return to the ISR.
        // It never removes records that a truncation has saved.
        for (SimulatedBroker each : cluster.machines().all()) {
            SimulatedDisk disk = each.disk();
            cluster.until(
                    "broker " + each.id() + " has no kept log",
                    CLEANUP_MS,
                    () -> disk.count(KeptState.FILE) == disk.countSetAsideWithSavedRecords());
        }
    }
}
