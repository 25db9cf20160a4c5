package io.mlog.core.metadata;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * What the cluster would lack while one broker is down. Fenced and stopping brokers count as down
 * too.
 *
 * @param leaderless partitions that no replica could lead
 * @param underMinIsr partitions with too few in-sync replicas left for acks=all, and a leader
 */
public record ShutdownImpact(List<TopicPartition> leaderless, List<TopicPartition> underMinIsr) {
    public ShutdownImpact {
        leaderless = List.copyOf(leaderless);
        underMinIsr = List.copyOf(underMinIsr);
    }

    /**
     * The impact of a stop of {@code broker}, in the order of names and numbers.
     *
     * @param unreachable brokers that count as down, although they are not fenced yet
     */
    public static ShutdownImpact of(MetadataImage image, int broker, Set<Integer> unreachable) {
        List<TopicPartition> leaderless = new ArrayList<>();
        List<TopicPartition> underMinIsr = new ArrayList<>();
        for (TopicImage topic : image.topicsInOrder()) {
            for (PartitionImage partition : topic.partitions()) {
                if (!partition.isr().contains(broker)) {
                    continue; // nothing is counted on it
                }
                long left =
                        partition.isr().stream()
                                .filter(other -> other != broker && !unreachable.contains(other))
                                .filter(other -> Assignments.active(image, other))
                                .count();
                TopicPartition name = new TopicPartition(topic.name(), partition.partition());
                if (left == 0) {
                    leaderless.add(name);
                } else if (left < topic.minInsyncReplicas(partition.replicationFactor())) {
                    underMinIsr.add(name);
                }
            }
        }
        return new ShutdownImpact(leaderless, underMinIsr);
    }
}
