package io.mlog.groups.feature;

import io.mlog.groups.CoordinatorLogs;
import io.mlog.model.InternalTopics;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.HostedPartitions;
import io.mlog.partitions.Partition;
import io.mlog.services.coordinator.CoordinatorLog;
import java.util.Optional;

/** The partitions of {@code __consumer_offsets} among those that this broker hosts. */
public final class HostedLogs implements CoordinatorLogs {
    private final HostedPartitions hosted;

    /** Searches in {@code hosted}. */
    public HostedLogs(HostedPartitions hosted) {
        this.hosted = hosted;
    }

    @Override
    public Optional<CoordinatorLog> log(int partition) {
        return Optional.ofNullable(
                        hosted.find(new TopicPartition(InternalTopics.CONSUMER_OFFSETS, partition)))
                .map(Partition::writer);
    }
}
