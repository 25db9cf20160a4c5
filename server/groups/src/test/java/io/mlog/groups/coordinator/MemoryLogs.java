package io.mlog.groups.coordinator;

import io.mlog.groups.CoordinatorLogs;
import io.mlog.groups.OffsetsTopic;
import io.mlog.services.coordinator.CoordinatorLog;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** All partitions of the offsets topic in memory. */
final class MemoryLogs implements CoordinatorLogs {
    /** What the cluster stores for share groups besides these logs. */
    final MemoryShares shares = new MemoryShares();

    private final MemoryLog[] logs =
            Stream.generate(MemoryLog::new)
                    .limit(OffsetsTopic.PARTITIONS)
                    .toArray(MemoryLog[]::new);

    @Override
    public Optional<CoordinatorLog> log(int partition) {
        return Optional.of(logs[partition]);
    }

    MemoryLog of(String group) {
        return logs[OffsetsTopic.partitionFor(group)];
    }

    MemoryLog partition(int partition) {
        return logs[partition];
    }

    void lead(int epoch) {
        IntStream.range(0, logs.length).forEach(partition -> logs[partition].lead(epoch));
    }
}
