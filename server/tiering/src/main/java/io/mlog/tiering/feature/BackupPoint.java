package io.mlog.tiering.feature;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.services.remote.BackupService.End;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * What the store lacks of the records that existed at one moment. It compares offsets, so the
 * brokers' clocks do not matter.
 *
 * <p>Every log end offset that a leader reports after that moment covers those records, so the
 * lowest report counts. That also ends the wait for records that a new leader has truncated. A
 * partition without a report is incomplete. Its owner guards it.
 */
final class BackupPoint {
    private static final long UNKNOWN = Long.MAX_VALUE;

    private final Map<TopicIdPartition, End> missing = new LinkedHashMap<>();
    private final Predicate<TopicImage> included;
    private final int partitions;

    /**
     * @param image has everything that was committed before the moment
     */
    BackupPoint(MetadataImage image, Predicate<TopicImage> included) {
        this(image, included, (_, _) -> true);
    }

    /** A point of only those partitions of the included topics that are in {@code scope}. */
    BackupPoint(
            MetadataImage image,
            Predicate<TopicImage> included,
            BiPredicate<TopicImage, PartitionImage> scope) {
        this.included = included;
        for (TopicImage topic : image.topicsInOrder()) {
            if (included.test(topic)) {
                for (PartitionImage partition : topic.partitions()) {
                    TopicIdPartition id = new TopicIdPartition(topic.id(), partition.partition());
                    if (scope.test(topic, partition)) {
                        missing.put(id, new End(id, partition.leaderEpoch(), UNKNOWN));
                    }
                }
            }
        }
        this.partitions = missing.size();
    }

    /** Takes log end offsets that were read after the moment. Deposed leaders are ignored. */
    void learn(List<End> ends) {
        for (End end : ends) {
            missing.computeIfPresent(
                    end.partition(),
                    (_, known) ->
                            end.leaderEpoch() >= known.leaderEpoch()
                                            && end.offset() < known.offset()
                                    ? end
                                    : known);
        }
    }

    /**
     * Forgets what the image has uploaded or no longer backs up, and returns whether that is all.
     */
    boolean reach(MetadataImage image) {
        Map<TopicId, Boolean> needed = new HashMap<>();
        missing.values()
                .removeIf(end ->
                        (image.remote().of(end.partition()).end() >= end.offset()
                                        && !image.remote().backlogs().containsKey(end.partition()))
                                || !needed.computeIfAbsent(
                                        end.partition().topicId(),
                                        id -> image.topic(id).filter(included).isPresent()));
        return missing.isEmpty();
    }

    /** The known offsets that uploads have yet to reach. */
    List<End> wanted() {
        return missing.values().stream().filter(end -> end.offset() != UNKNOWN).toList();
    }

    /** The partitions that no leader has reported. */
    List<End> unknown() {
        return missing.values().stream().filter(end -> end.offset() == UNKNOWN).toList();
    }

    /** The incomplete partitions that have no leader, or that no leader has reported. */
    List<TopicIdPartition> offline(MetadataImage image) {
        return missing.values().stream()
                .filter(end -> end.offset() == UNKNOWN || !hasLeader(image, end.partition()))
                .map(End::partition)
                .toList();
    }

    private static boolean hasLeader(MetadataImage image, TopicIdPartition id) {
        return image.topic(id.topicId())
                .filter(topic -> topic.partitions().get(id.partition()).hasLeader())
                .isPresent();
    }

    int partitions() {
        return partitions;
    }

    int completed() {
        return partitions - missing.size();
    }
}
