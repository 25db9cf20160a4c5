package io.mlog.broker.topics;

import io.mlog.core.metadata.command.MetadataCommand.LogReport;
import io.mlog.core.metadata.command.MetadataCommand.ReportLogs;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.KeySettings;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.replication.IsrMember;
import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.Partition;
import io.mlog.services.runtime.Retry;
import io.mlog.services.runtime.Timer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Partitions that this broker leads as the only in-sync replica, on a copy that is damaged or
 * offline. No follower can copy beyond the damage, and records that only this copy has are lost
 * when another replica leads. So the broker gives up the leadership by itself only where nothing
 * would be lost, otherwise when an operator requests it. Any thread.
 */
public final class DamagedLeads {
    private static final long WAIT_MS = 5000;
    private static final Retry POLL = Retry.every(20);

    private final IsrMember self;
    private final MetadataLog log;
    private final HostedPartitions hosted;
    private final Timer timer;

    /** Handles the partitions that {@code self} leads. */
    public DamagedLeads(IsrMember self, MetadataLog log, HostedPartitions hosted, Timer timer) {
        this.self = self;
        this.log = log;
        this.hosted = hosted;
        this.timer = timer;
    }

    /**
     * Gives up the leadership of such partitions among {@code partitions}, and waits until the
     * other live replicas have reported their logs. Completes then, or when they take too long.
     */
    public CompletableFuture<Void> giveUp(List<TopicPartition> partitions) {
        MetadataImage image = log.image();
        List<TopicPartition> given =
                partitions.stream()
                        .filter(name -> isLedAloneAndDamaged(image, name))
                        .filter(name -> allowsUncleanElections(image, name))
                        .toList();
        if (given.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        List<LogReport> reports = given.stream().map(name -> unusable(image, name)).toList();
        return log.submit(new ReportLogs(self.brokerId(), self.bootEpoch(), reports))
                .thenCompose(_ ->
                        POLL.until(
                                timer,
                                WAIT_MS,
                                () -> CompletableFuture.completedFuture(log.image()),
                                now -> given.stream().allMatch(name -> haveReported(now, name))))
                .thenAccept(_ -> {});
    }

    private boolean isLedAloneAndDamaged(MetadataImage image, TopicPartition name) {
        Optional<PartitionImage> partition = image.partition(name);
        Partition replica = hosted.find(name);
        return partition.isPresent()
                && partition.get().leader() == self.brokerId()
                && partition.get().isr().equals(List.of(self.brokerId()))
                && partition.get().replicas().size() > 1
                && replica != null
                && (replica.log().isCorrupt() || replica.log().offlineReason().isPresent());
    }

    /** Otherwise the partition would be left without a leader. */
    private static boolean allowsUncleanElections(MetadataImage image, TopicPartition name) {
        TopicImage topic = image.topic(name.topic()).orElseThrow();
        return !KeySettings.of(image, topic).forbidsUncleanElections();
    }

    private static LogReport unusable(MetadataImage image, TopicPartition name) {
        TopicImage topic = image.topic(name.topic()).orElseThrow();
        return LogReport.unusable(
                new TopicIdPartition(topic.id(), name.partition()),
                topic.partitions().get(name.partition()).leaderEpoch());
    }

    private static boolean haveReported(MetadataImage image, TopicPartition name) {
        return image.partition(name)
                .filter(partition -> !partition.hasLeader())
                .map(partition ->
                        partition.replicas().stream()
                                .filter(id -> isActive(image, id))
                                .allMatch(id -> partition.logOf(id).isPresent()))
                .orElse(true);
    }

    private static boolean isActive(MetadataImage image, int id) {
        BrokerImage broker = image.brokers().get(id);
        return broker != null && broker.active();
    }
}
