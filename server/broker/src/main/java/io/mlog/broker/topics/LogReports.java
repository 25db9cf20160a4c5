package io.mlog.broker.topics;

import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.KeptStep;
import io.mlog.core.metadata.command.MetadataCommand.ChangeKept;
import io.mlog.core.metadata.command.MetadataCommand.LogReport;
import io.mlog.core.metadata.command.MetadataCommand.ReportLogs;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.replication.IsrMember;
import io.mlog.model.Plural;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.Partition;
import io.mlog.services.runtime.Retry;
import io.mlog.services.runtime.Timer;
import io.mlog.storage.file.Damage;
import io.mlog.storage.log.PartitionLog;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the metadata what this broker's logs hold where nobody leads, so that the longest one will,
 * and which copies cannot be used, so that nobody counts on them. What could not be said is said
 * again. Any thread.
 */
public final class LogReports {
    private static final Logger LOG = LoggerFactory.getLogger(LogReports.class);
    private static final Retry RETRY = Retry.every(1000);

    private final IsrMember self;
    private final MetadataLog log;
    private final Timer timer;
    private final AtomicBoolean confirming = new AtomicBoolean();
    private final GatheredCommands<LogReport> reports;

    /** Tells of the replicas of {@code self}. */
    public LogReports(IsrMember self, MetadataLog log, Timer timer) {
        this.self = self;
        this.log = log;
        this.timer = timer;
        this.reports =
                new GatheredCommands<>(
                        log,
                        timer,
                        next -> new ReportLogs(self.brokerId(), self.bootEpoch(), next),
                        this::answered);
    }

    /**
     * Looks whether there is something to say of a partition.
     *
     * @param present this broker's replica, null when it cannot be opened
     */
    void look(
            MetadataImage image,
            TopicImage topic,
            PartitionImage partition,
            @Nullable Partition present) {
        if (isInService(image)) {
            TopicIdPartition id = new TopicIdPartition(topic.id(), partition.partition());
            wanted(id, partition, present).ifPresent(report -> reports.add(id, report));
        }
    }

    /** The same for replicas with whose logs something is wrong, which no image tells. */
    public void lookAtUnsound(MetadataImage image, HostedPartitions hosted) {
        for (Partition each : hosted.all()) {
            if (each.log().offlineReason().isPresent() || each.repair().wasCorrupt()) {
                image.topic(each.topicId())
                        .ifPresent(topic ->
                                look(
                                        image,
                                        topic,
                                        topic.partitions().get(each.name().partition()),
                                        each));
            }
        }
    }

    /**
     * Reports that the files of discarded entries are deleted, unless such a report is in flight.
     * The caller repeats this until the metadata has the report.
     */
    void confirm(List<TopicId> ids) {
        if (!ids.isEmpty() && confirming.compareAndSet(false, true)) {
            var _ =
                    log.submit(new ChangeKept(new KeptStep.Confirm(self.brokerId(), ids)))
                            .whenComplete((_, _) -> confirming.set(false));
        }
    }

    /** Logs count once it is clear what became of them in recovery. */
    private boolean isInService(MetadataImage image) {
        BrokerImage broker = image.brokers().get(self.brokerId());
        return broker != null && !broker.fenced() && broker.bootEpoch() == self.bootEpoch();
    }

    private Optional<LogReport> wanted(
            TopicIdPartition id, PartitionImage partition, @Nullable Partition present) {
        Partition usable =
                present != null && present.log().offlineReason().isEmpty() ? present : null;
        LogReport unusable = LogReport.unusable(id, partition.leaderEpoch());
        if (partition.hasLeader()) {
            boolean givenUp =
                    usable == null
                            || (usable.repair().needsRebuild()
                                    && partition.eligible().contains(self.brokerId()))
                            || ((usable.repair().needsRebuild() || usable.repair().blocksCommits())
                                    && isCovered(partition, usable));
            return givenUp && partition.canDoWithout(self.brokerId())
                    ? Optional.of(unusable)
                    : Optional.empty();
        }
        boolean staysGivenUp =
                usable != null
                        && usable.log().isCorrupt()
                        && partition
                                .logOf(self.brokerId())
                                .filter(log -> !log.usable())
                                .isPresent();
        if (usable != null && usable.repair().isDue()) {
            // The report would end at the corruption, and a shorter log could win the election.
            return Optional.empty();
        }
        LogReport now = usable == null || staysGivenUp ? unusable : report(id, partition, usable);
        return partition.logOf(self.brokerId()).filter(now::tells).isPresent()
                ? Optional.empty()
                : Optional.of(now);
    }

    /**
     * Whether this broker leads alone, and another of the last in-sync set has all that can be
     * copied from it. Nobody could ever follow beyond the damage.
     */
    private boolean isCovered(PartitionImage partition, Partition damaged) {
        long end = soundEnd(damaged.log(), partition.leaderEpoch());
        return partition.isr().equals(List.of(self.brokerId()))
                && damaged.leading().stream()
                        .flatMap(leading -> leading.followers().stream())
                        .anyMatch(follower ->
                                partition.eligible().contains(follower.brokerId())
                                        && follower.fetchOffset() >= end);
    }

    private static LogReport report(
            TopicIdPartition id, PartitionImage partition, Partition present) {
        PartitionLog log = present.log();
        long end = soundEnd(log, partition.leaderEpoch());
        return new LogReport(
                id,
                partition.leaderEpoch(),
                lastEpoch(log, end, partition.leaderEpoch()),
                log.logStartOffset(),
                end,
                present.highWatermark());
    }

    /**
     * A log whose records were all deleted still reports the epoch of the last one. Otherwise a
     * shorter log that has any record would be elected, and offsets would be used again.
     */
    private static int lastEpoch(PartitionLog log, long end, int leaderEpoch) {
        int epoch = end > 0 ? log.epochForOffset(end - 1) : -1;
        return end > log.logStartOffset() || epoch <= leaderEpoch ? epoch : -1;
    }

    /**
     * Where the part ends that a leader could give to others: a copy with a hole must not lead
     * because it is as long as a whole one. Damage, too, is an epoch that has not been yet: a
     * batch's epoch is not covered by its checksum.
     */
    private static long soundEnd(PartitionLog log, int leaderEpoch) {
        long end = log.logEndOffset();
        if (log.latestEpoch() > leaderEpoch) {
            end = log.endOffsetOfEpoch(leaderEpoch).offset();
        }
        if (log.isCorrupt()) {
            for (Damage each : log.corruptions()) {
                end = each.offset() < 0 ? end : Math.min(end, each.offset());
            }
        }
        return Math.max(end, log.logStartOffset());
    }

    private void answered(
            List<LogReport> said, @Nullable CommandResult result, @Nullable Throwable failure) {
        if (failure != null) {
            LOG.debug(
                    "reporting the state of {} failed (will retry): {}",
                    Plural.of(said.size(), "log"),
                    failure.toString());
            timer.after(
                    RETRY.delayMs(1),
                    () -> said.forEach(each -> reports.addAgain(each.partition(), each)));
        } else if (result instanceof CommandResult.Refused refused) {
            // This broker is fenced, or of another boot: the image that says so comes next.
            LOG.info(
                    "the controller rejected the report on {}: {}",
                    Plural.of(said.size(), "log"),
                    refused.message());
        }
    }
}
