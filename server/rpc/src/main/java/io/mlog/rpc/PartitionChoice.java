package io.mlog.rpc;

import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.KeyPartitioner;
import io.mlog.model.StickyPartitioner;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.NewRecord;
import java.util.List;
import java.util.OptionalInt;

/**
 * Chooses the partition for records whose producer has not chosen one: by the topic's {@code
 * key.partitioner}; without a key one partition for a while, then the next. Any thread.
 */
public final class PartitionChoice {
    /** The most records for one partition before the next one is chosen. */
    public static final int STICKY_RECORDS = 256;

    private final StickyPartitioner.ByTopic keyless = new StickyPartitioner.ByTopic(STICKY_RECORDS);

    /**
     * The partition of a batch.
     *
     * @param wanted partition in the request
     * @param records the batch; the key of its first record decides
     */
    int choose(OptionalInt wanted, List<NewRecord> records, TopicImage topic, KeyPartitioner hash) {
        if (wanted.isPresent()) {
            return wanted.getAsInt();
        }
        int partitions = topic.partitions().size();
        Bytes key = records.getFirst().key();
        if (key != null) {
            return hash.partition(key.toByteArray(), partitions);
        }
        long bytes = records.stream().mapToLong(NewRecord::sizeBytes).sum();
        return keyless.of(topic.id()).choose(records.size(), bytes, partitions);
    }
}
