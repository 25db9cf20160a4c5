package io.mlog.admin.why;

import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeDeliveries.Deliveries;
import io.mlog.protocol.DescribeGroup;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * The deliveries of a share group, and the configs that govern them.
 *
 * @param partitions the partitions that the group has subscribed to, in sorted order
 * @param error why the coordinator did not report the partitions
 * @param configs the group's effective configs; empty if they cannot be read
 * @param deadLetters whether the dead-letter topic can be used
 * @param skipped the partitions with older records that a new group has skipped, because it started
 *     at the latest offset
 */
public record ShareProgress(
        List<Partition> partitions,
        Optional<String> error,
        Map<String, String> configs,
        DeadLetters deadLetters,
        Set<TopicPartition> skipped) {
    public ShareProgress {
        partitions = List.copyOf(partitions);
        configs = Map.copyOf(configs);
        skipped = Set.copyOf(skipped);
    }

    /**
     * The group's progress in a partition.
     *
     * @param startOffset all records before it are finished; -1 if no member has fetched yet
     * @param deliveries empty if no member has fetched yet, or if there is an error
     * @param error why the leader did not report the deliveries
     */
    public record Partition(
            TopicPartition partition,
            long startOffset,
            Optional<Deliveries> deliveries,
            Optional<String> error) {}

    /** The state of a group's dead-letter topic. */
    public enum DeadLetters {
        /** The group has no dead-letter topic. */
        NONE,
        /** The topic accepts dead letters, or the brokers create it for the first one. */
        READY,
        /** The topic does not exist. */
        MISSING,
        /** The topic lacks {@code errors.deadletterqueue.group.enable=true}. */
        NOT_ENABLED,
        /** The name does not start with the brokers' {@code dead-letter-topic-prefix}. */
        WRONG_PREFIX,
        /** The configs of the group or of the topic cannot be read. */
        UNKNOWN
    }

    /** Whether this is a share group. */
    public static boolean appliesTo(DescribeGroup.Response group) {
        return group.groupType().equals("share");
    }

    /** The name of the dead-letter topic, if the group is known to have one. */
    public Optional<String> deadLetterTopic() {
        return Optional.ofNullable(configs.get("errors.deadletterqueue.topic.name"))
                .filter(name -> !name.isEmpty());
    }

    /**
     * Whether failed records wait, instead of being discarded, without a usable dead-letter topic.
     */
    public boolean waitsForDeadLetters() {
        return Boolean.parseBoolean(
                configs.getOrDefault("errors.deadletterqueue.wait.enable", "").strip());
    }

    /** The sum of a count, such as {@code Deliveries::backlog}, over the reported partitions. */
    public long total(ToLongFunction<Deliveries> count) {
        return partitions.stream()
                .flatMap(each -> each.deliveries().stream())
                .mapToLong(count)
                .sum();
    }

    /** Whether the totals include every partition. */
    public boolean isComplete() {
        return error.isEmpty() && partitions.stream().allMatch(each -> each.error().isEmpty());
    }

    /** The value of a config in ms; 0 if it is not set or cannot be read. */
    long millis(String config) {
        return Long.parseLong(configs.getOrDefault(config, "0").strip());
    }

    long deliveryDelayMs() {
        return millis("share.delivery.delay.ms");
    }

    List<TopicPartition> where(Predicate<Deliveries> condition) {
        return partitions.stream()
                .filter(each -> each.deliveries().filter(condition).isPresent())
                .map(Partition::partition)
                .toList();
    }
}
