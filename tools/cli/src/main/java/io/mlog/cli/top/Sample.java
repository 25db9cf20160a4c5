package io.mlog.cli.top;

import io.mlog.admin.PendingDeadLetters;
import io.mlog.protocol.Finding;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The state of a cluster at one time. The components are the fields of the JSON output. Each list
 * starts with its most important rows, and an empty value is unknown.
 */
record Sample(
        Instant time,
        String cluster,
        Optional<String> controller,
        List<Finding> findings,
        List<Broker> brokers,
        List<Topic> topics,
        List<Group> groups) {

    record Broker(
            String node,
            String state,
            int leads,
            int outOfSync,
            Optional<Long> bytesInPerSecond,
            Optional<Long> bytesOutPerSecond,
            Optional<Long> diskPercent) {}

    /** The rate and size are {@code partial} if no leader reported some partitions. */
    record Topic(
            String topic,
            int partitions,
            Optional<Double> recordsPerSecond,
            long bytes,
            boolean partial) {}

    /** The lag is {@code partial} if it is unknown for some partitions. */
    record Group(
            String group,
            String state,
            long records,
            long waitingMs,
            boolean partial,
            Optional<PendingDeadLetters> pendingDeadLetters) {}
}
