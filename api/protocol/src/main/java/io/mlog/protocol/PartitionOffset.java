package io.mlog.protocol;

import io.mlog.model.TopicPartition;

/**
 * A consumer's position in a partition.
 *
 * @param offset the next offset to read
 */
public record PartitionOffset(String topic, @Default int partition, long offset) {
    public PartitionOffset {
        Range.check("partition", partition, 0, Integer.MAX_VALUE);
        Range.check("offset", offset, 0, Long.MAX_VALUE);
    }

    /** Its partition. */
    public TopicPartition topicPartition() {
        return new TopicPartition(topic, partition);
    }
}
