package io.mlog.broker.topics;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.replication.IsrMember;
import io.mlog.core.replication.PartitionView;
import java.util.HashMap;
import java.util.Map;

/**
 * Extracts the data that this broker's replicas need from metadata images. No state; any thread.
 */
final class PartitionViewFactory {
    private final IsrMember self;

    PartitionViewFactory(IsrMember self) {
        this.self = self;
    }

    /**
     * Whether this boot of the broker may act on an image: the image must have its registration,
     * and no later one. An earlier image may say that this broker leads what its disk has since
     * lost.
     */
    boolean mayActOn(MetadataImage image) {
        BrokerImage registered = image.brokers().get(self.brokerId());
        return registered != null && registered.bootEpoch() == self.bootEpoch();
    }

    /** The view of one partition. A fenced broker leads nothing. */
    PartitionView of(MetadataImage image, TopicImage topic, PartitionImage partition) {
        Map<Integer, Long> boots = new HashMap<>();
        for (int replica : partition.replicas()) {
            BrokerImage broker = image.brokers().get(replica);
            if (broker != null && broker.active()) {
                boots.put(replica, broker.bootEpoch());
            }
        }
        return new PartitionView(
                isFencedLeader(image, partition) ? PartitionView.NO_LEADER : partition.leader(),
                partition.leaderEpoch(),
                partition.partitionEpoch(),
                partition.replicas(),
                partition.isr(),
                partition.eligible(),
                topic.minInsyncReplicas(partition.replicationFactor()),
                boots,
                image.links().view(topic.id(), partition.partition()));
    }

    private boolean isFencedLeader(MetadataImage image, PartitionImage partition) {
        BrokerImage broker = image.brokers().get(self.brokerId());
        return partition.leader() == self.brokerId() && (broker == null || broker.fenced());
    }
}
