package io.mlog.cli.records;

import io.mlog.client.AdminClient;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.ListOffsets;
import java.util.HashMap;
import java.util.Map;

/**
 * The ends of the partitions at one moment, for a consumer that reads up to them. Immutable.
 *
 * @param ends offset of the next record at that moment, by partition
 */
record LogEnds(Map<TopicPartition, Long> ends) {
    /** Asks the leaders. */
    static LogEnds now(
            AdminClient admin, Iterable<TopicPartition> partitions, boolean uncommitted) {
        Map<TopicPartition, Long> ends = new HashMap<>();
        for (TopicPartition partition : partitions) {
            admin.listOffset(partition, new ListOffsets.At.Latest(), uncommitted)
                    .offset()
                    .ifPresent(end -> ends.put(partition, end));
        }
        return new LogEnds(ends);
    }

    /** Whether everything below the ends was read. */
    boolean areReached(Map<TopicPartition, Long> positions) {
        return ends.entrySet().stream()
                .allMatch(end ->
                        positions.getOrDefault(end.getKey(), end.getValue()) >= end.getValue());
    }
}
