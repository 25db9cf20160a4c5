package io.mlog.core.metadata;

import io.mlog.core.metadata.image.MetadataLimits;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;
import io.mlog.model.TopicPartition;

/** Checks shared by commands about several partitions. */
final class PartitionBatch {
    private PartitionBatch() {}

    static void checkSize(int partitions) {
        if (partitions < 1 || partitions > MetadataLimits.CHANGES_AT_ONCE) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "a request can change 1 to %d partitions, not %d"
                            .formatted(MetadataLimits.CHANGES_AT_ONCE, partitions));
        }
    }

    /** The partition, or UNKNOWN_TOPIC_OR_PARTITION. */
    static PartitionImage partitionOf(TopicImage topic, int index) {
        if (index >= topic.partitions().size()) {
            throw new MlogException(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                    "topic '%s' has %s; partition %d does not exist"
                            .formatted(
                                    topic.name(),
                                    Plural.of(topic.partitions().size(), "partition"),
                                    index));
        }
        return topic.partitions().get(index);
    }

    static MlogException namedTwice(TopicImage topic, int index) {
        return new MlogException(
                ErrorCode.INVALID_REQUEST,
                "%s appears twice in the request"
                        .formatted(new TopicPartition(topic.name(), index)));
    }
}
