package io.mlog.transactions;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.InternalTopic;
import io.mlog.model.InternalTopics;
import io.mlog.model.TopicPartition;
import java.util.Optional;

/**
 * The topic that keeps what coordinators decide, in Kafka's format. The number of its partitions
 * says where an id belongs, so it never changes.
 */
public final class StateTopic {
    /** Kafka has 50; 8 spread the work over as many brokers as a cluster of ours has. */
    static final int PARTITIONS = InternalTopic.TRANSACTION_STATE.partitions();

    private StateTopic() {}

    /** The partition that keeps the id; empty before the topic exists. */
    public static Optional<PartitionImage> partitionOf(
            String transactionalId, MetadataImage image) {
        return image.topic(InternalTopics.TRANSACTION_STATE)
                .map(topic -> partitionOf(transactionalId, topic));
    }

    /** Computed as Kafka does. */
    static PartitionImage partitionOf(String transactionalId, TopicImage topic) {
        int hash = transactionalId.hashCode();
        return topic.partitions()
                .get((hash == Integer.MIN_VALUE ? 0 : Math.abs(hash)) % topic.partitions().size());
    }

    /** The logs of the transaction and share coordinators have their records and nothing else. */
    static void refuseTransactionsIn(TopicPartition partition) {
        if (partition.topic().equals(InternalTopics.TRANSACTION_STATE)
                || partition.topic().equals(InternalTopics.SHARE_GROUP_STATE)) {
            InternalTopics.refuse(partition.topic(), "it cannot be part of a transaction");
        }
    }
}
