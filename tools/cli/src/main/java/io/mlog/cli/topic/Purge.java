package io.mlog.cli.topic;

import io.mlog.client.AdminClient;
import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import io.mlog.model.OffsetGap;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.ListOffsets;
import io.mlog.protocol.PartitionOffset;
import io.mlog.protocol.PreviewChanges;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Gatherers;

/**
 * The records that a purge deletes. The offsets are fixed before the user confirms, so that records
 * that arrive meanwhile are kept. The methods block, and throw {@link MlogException}.
 */
record Purge(DescribeTopic.Response topic, List<Range> ranges) {
    /** A deletion waits for an fsync on every in-sync replica. */
    private static final int CONCURRENT_PARTITIONS = 32;

    /**
     * The offsets to delete from a partition.
     *
     * @param end the last stable offset, because an open transaction could otherwise commit without
     *     its first records
     * @param heldBack whether an open transaction keeps {@code end} below the high watermark
     */
    record Range(TopicPartition partition, long records, long end, boolean heldBack) {}

    /** Asks the leaders for their offsets. Throws if the topic cannot be purged as a whole. */
    static Purge plan(AdminClient admin, String name) {
        if (InternalTopics.storesClusterState(name)) {
            throw rejected(name, "It is an internal topic.");
        }
        DescribeTopic.Response topic = admin.describeTopic(name);
        check(topic);
        return new Purge(
                topic,
                concurrently(topic.partitions(), partition -> range(admin, name, partition)));
    }

    /** The broker enforces the cleanup policy itself if the user may not read the configs. */
    static void check(DescribeTopic.Response topic) {
        String name = topic.topic();
        if (topic.link().filter(link -> !link.writable()).isPresent()) {
            throw rejected(name, topic.link().get().sentence());
        }
        for (DescribeTopic.Config config : topic.configs()) {
            if (config.name().equals("cleanup.policy")
                    && config.value().filter(policy -> !policy.contains("delete")).isPresent()) {
                throw rejected(
                        name,
                        ("Its cleanup.policy is '%s'. Run 'mlog topic alter %s --config cleanup.policy=compact,delete', purge the topic,"
                                        + " and then restore the policy, because 'delete' also enables retention.")
                                .formatted(config.value().get(), name));
            }
        }
        for (DescribeTopic.Partition partition : topic.partitions()) {
            if (partition.leaderNodeId().isEmpty()) {
                throw rejected(
                        name,
                        "Partition %d has no leader: see 'mlog why topic %s'."
                                .formatted(partition.partition(), name));
            }
        }
    }

    private static Range range(AdminClient admin, String topic, DescribeTopic.Partition described) {
        TopicPartition partition = new TopicPartition(topic, described.partition());
        long start =
                admin.listOffset(partition, new ListOffsets.At.Earliest()).offset().orElseThrow();
        // Read before the last stable offset, so that new records do not look like a transaction.
        long highWatermark =
                admin.listOffset(partition, new ListOffsets.At.Latest(), true)
                        .offset()
                        .orElseThrow();
        long end = admin.listOffset(partition, new ListOffsets.At.Latest()).offset().orElseThrow();
        return new Range(
                partition,
                OffsetGap.records(described.gaps(), start, Math.max(start, end)),
                end,
                end < highWatermark);
    }

    PreviewChanges.Request preview() {
        return PreviewChanges.Request.ofRecords(
                ranges.stream()
                        .map(it ->
                                new PartitionOffset(
                                        topic.topic(), it.partition().partition(), it.end()))
                        .toList());
    }

    /** An upper bound, which includes transaction markers and compacted records. */
    long records() {
        return ranges.stream().mapToLong(Range::records).sum();
    }

    /**
     * Deletes the records. An empty partition also gets a request, which completes an earlier
     * deletion that timed out.
     */
    List<Long> run(AdminClient admin) {
        DescribeTopic.Response now = admin.describeTopic(topic.topic());
        if (!now.topicId().equals(topic.topicId())) {
            throw rejected(topic.topic(), "It has been deleted and created again.");
        }
        check(now);
        try {
            return concurrently(
                    ranges, range -> admin.deleteRecords(range.partition(), range.end()));
        } catch (MlogException e) {
            if (e.code() == ErrorCode.TOPIC_AUTHORIZATION_FAILED
                    || e.code() == ErrorCode.POLICY_VIOLATION) {
                throw e;
            }
            throw new MlogException(
                    e.code(),
                    "%s may be partly purged; repeat the command: %s"
                            .formatted(topic.topic(), e.reason()));
        }
    }

    private static <T, R> List<R> concurrently(List<T> items, Function<T, R> request) {
        return items.stream()
                .gather(Gatherers.mapConcurrent(CONCURRENT_PARTITIONS, request))
                .toList();
    }

    private static MlogException rejected(String topic, String reason) {
        return new MlogException(
                ErrorCode.POLICY_VIOLATION, "%s was not purged. %s".formatted(topic, reason));
    }
}
