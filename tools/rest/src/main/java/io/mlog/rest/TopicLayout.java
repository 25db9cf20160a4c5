package io.mlog.rest;

import io.mlog.model.ErrorCode;
import io.mlog.model.KeyPartitioner;
import io.mlog.model.TopicId;
import io.mlog.protocol.DescribeTopic;

/** What reading and writing need from a topic's description. */
record TopicLayout(
        String name, TopicId id, int partitions, long maxBatchBytes, KeyPartitioner partitioner) {
    static final long DEFAULT_BATCH_BYTES = 1 << 20;

    static TopicLayout of(DescribeTopic.Response topic) {
        return new TopicLayout(
                topic.topic(),
                topic.topicId(),
                topic.partitions().size(),
                topic.maxBatchBytes().orElse(DEFAULT_BATCH_BYTES),
                topic.partitioner());
    }

    void checkPartition(int partition) {
        if (partition >= partitions) {
            throw new Problem(
                            404,
                            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                            "topic %s has partitions 0 to %d, so there is no partition %d"
                                    .formatted(name, partitions - 1, partition))
                    .with(Problem.PARTITION_COUNT, partitions);
        }
    }

    /** Offsets start again at 0 in a topic that is deleted and created again. */
    void checkId(TopicId other) {
        if (!id.equals(other)) {
            throw new Problem(
                    410,
                    ErrorCode.UNKNOWN_TOPIC_ID,
                    "the cursor belongs to another topic, or topic %s was deleted and created again: continue with from=start"
                            .formatted(name));
        }
    }

    /** The number of partitions, for a cursor over all of them. */
    int cursorSize() {
        if (partitions > Cursor.MAX_PARTITIONS) {
            throw Problem.invalid(
                    "topic %s has %d partitions, and a request reads at most %d: set the parameter 'partition'"
                            .formatted(name, partitions, Cursor.MAX_PARTITIONS));
        }
        return partitions;
    }
}
