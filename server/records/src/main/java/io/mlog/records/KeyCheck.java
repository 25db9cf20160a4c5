package io.mlog.records;

import io.mlog.model.KeyPartitioner;

/**
 * What a topic demands of the keys that are produced to one of its partitions.
 *
 * @param required whether every record must have a key, as in a compacted topic
 * @param partitioner must select {@code partition} for each key, unless it is {@code ANY}
 * @param partition the partition that receives the records
 * @param partitions the topic's partition count
 * @hidden For mlog's own modules.
 */
public record KeyCheck(
        boolean required, KeyPartitioner partitioner, int partition, int partitions) {
    /** Accepts any key, and records without one. */
    public static final KeyCheck NONE = new KeyCheck(false, KeyPartitioner.ANY, 0, 1);

    /** Accepts any key. */
    public static final KeyCheck REQUIRED = new KeyCheck(true, KeyPartitioner.ANY, 0, 1);

    boolean checksPartition() {
        return partitioner != KeyPartitioner.ANY && partitions > 1;
    }

    /**
     * Why a key is rejected, with the client settings that place it correctly. librdkafka's default
     * {@code consistent_random} sends an empty key to a random partition, unlike {@code
     * consistent}.
     */
    String misplaced(int rightPartition) {
        String remedy =
                partitioner == KeyPartitioner.CRC32
                        ? "in librdkafka set partitioner=consistent; in Java set partitioner.class to a class that returns the key's CRC-32 modulo the partition count"
                        : "in librdkafka set partitioner=murmur2_random; in Java remove partitioner.class and partitioner.ignore.keys";
        return "its key belongs in partition %s, not %s (key.partitioner=%s); let the producer choose the partition: %s"
                .formatted(rightPartition, partition, partitioner.configValue(), remedy);
    }
}
