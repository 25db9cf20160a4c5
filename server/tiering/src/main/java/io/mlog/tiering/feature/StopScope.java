package io.mlog.tiering.feature;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.tiering.Coverage;
import java.util.Collections;
import java.util.List;

/** Decides which uploads no other broker takes over when this broker stops. Immutable. */
final class StopScope {
    private final MetadataImage image;
    private final int self;
    private final List<Integer> staying;

    /** Without a quorum, no broker can commit an upload. */
    private final boolean keepsQuorum;

    /**
     * @param staying the IDs of the other brokers that keep uploading
     * @param voters node IDs
     */
    StopScope(MetadataImage image, int self, List<Integer> staying, List<String> voters) {
        this.image = image;
        this.self = self;
        this.staying = List.copyOf(staying);
        long votes =
                image.brokers().values().stream()
                        .filter(broker ->
                                staying.contains(broker.id()) && voters.contains(broker.nodeId()))
                        .count();
        this.keepsQuorum = votes > voters.size() / 2;
    }

    boolean needsBackup(String schemasTopic) {
        return !keepsQuorum
                || image.topicsInOrder().stream()
                        .filter(topic -> topic.partitions().stream().anyMatch(this::goesOffline))
                        .anyMatch(topic -> Coverage.of(topic, schemasTopic) != Coverage.NONE);
    }

    /**
     * Group state is included because it cannot be uploaded while a backed-up partition is offline.
     */
    boolean includes(TopicImage topic, PartitionImage partition) {
        return !keepsQuorum || goesOffline(partition) || Coverage.isGroupState(topic.name());
    }

    /** A follower counts too, because a leader that stops at the same time may rely on it. */
    boolean goesOffline(PartitionImage partition) {
        return partition.isr().contains(self) && Collections.disjoint(partition.isr(), staying);
    }
}
