package io.mlog.client;

import io.mlog.model.HostPort;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Counts the partitions that a consumer reads from each broker. Owned by the event loop. */
final class ReaderCounts {
    /** An empty address stands for a leader that is not known yet. */
    private final Map<PartitionReader, Optional<HostPort>> brokers = new HashMap<>();

    private final Map<Optional<HostPort>, Integer> counts = new HashMap<>();

    void put(PartitionReader reader, Optional<HostPort> broker) {
        if (!broker.equals(brokers.get(reader))) {
            remove(reader);
            brokers.put(reader, broker);
            counts.merge(broker, 1, Integer::sum);
        }
    }

    void remove(PartitionReader reader) {
        if (brokers.containsKey(reader)) {
            counts.computeIfPresent(
                    brokers.remove(reader), (broker, count) -> count == 1 ? null : count - 1);
        }
    }

    /** The highest number of readers that may share a connection with a reader at this broker. */
    int at(Optional<HostPort> broker) {
        return broker.isEmpty()
                ? brokers.size()
                : counts.getOrDefault(broker, 0) + counts.getOrDefault(Optional.empty(), 0);
    }
}
