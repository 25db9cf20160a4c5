package io.mlog.cli.bench;

import io.mlog.model.KeyPartitioner;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.stream.Stream;

/** Makes distinct keys that the topic's {@code key.partitioner} accepts. One thread. */
final class BenchKeys {
    /** Further keys for a partition are dropped. */
    private static final int MAX_SPARE_KEYS = 64;

    private final KeyPartitioner partitioner;
    private final List<ArrayDeque<byte[]>> spare;
    private long count;

    BenchKeys(KeyPartitioner partitioner, int partitions) {
        this.partitioner = partitioner;
        this.spare = Stream.generate(() -> new ArrayDeque<byte[]>(0)).limit(partitions).toList();
    }

    byte[] next(int partition) {
        if (partitioner == KeyPartitioner.ANY) {
            return unused();
        }
        while (spare.get(partition).isEmpty()) {
            byte[] key = unused();
            ArrayDeque<byte[]> keys = spare.get(partitioner.partition(key, spare.size()));
            if (keys.size() < MAX_SPARE_KEYS) {
                keys.add(key);
            }
        }
        return spare.get(partition).remove();
    }

    private byte[] unused() {
        return ByteBuffer.allocate(Long.BYTES).putLong(count++).array();
    }
}
