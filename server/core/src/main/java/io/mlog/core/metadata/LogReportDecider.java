package io.mlog.core.metadata;

import io.mlog.core.metadata.command.MetadataCommand.LogReport;
import io.mlog.core.metadata.command.MetadataCommand.ReportLogs;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.LiveBrokers;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.MetadataRecord;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicIdPartition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Handles the reports of replicas about their logs: a leaderless partition gets the replica with
 * the longest log as leader, and an unusable copy stops leading and is not counted on. Reports from
 * an earlier leader epoch are ignored; the broker sees the new epoch in the image.
 */
final class LogReportDecider {
    private LogReportDecider() {}

    static Decision report(MetadataImage image, ReportLogs command) {
        LevelDecider.require(image, MetadataLevel.LONGEST_LOG_LEADS);
        BrokerImage broker =
                FencingDecider.registered(image, command.brokerId(), command.bootEpoch());
        if (broker.fenced()) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "broker %d (%s) is fenced: its log reports are accepted only after it is unfenced"
                            .formatted(broker.id(), broker.nodeId()));
        }
        PartitionBatch.checkSize(command.reports().size());
        LiveBrokers live = new LiveBrokers(image);
        Set<TopicIdPartition> seen = new HashSet<>();
        List<MetadataRecord> records = new ArrayList<>();
        for (LogReport report : command.reports()) {
            TopicIdPartition id = report.partition();
            TopicImage topic = image.topic(id.topicId()).orElse(null);
            if (topic != null && id.partition() < topic.partitions().size() && seen.add(id)) {
                PartitionImage partition = topic.partitions().get(id.partition());
                if (isOfNow(partition, report, broker.id())) {
                    PartitionDraft draft = new PartitionDraft(image, topic, partition);
                    draft.told(report.log(broker.id()));
                    draft.elect(live);
                    draft.addRecords(records);
                }
            }
        }
        return Decision.accept(records);
    }

    private static boolean isOfNow(PartitionImage partition, LogReport report, int broker) {
        return partition.leaderEpoch() == report.leaderEpoch()
                && partition.replicas().contains(broker)
                && (!partition.hasLeader() || !report.log(broker).usable());
    }
}
