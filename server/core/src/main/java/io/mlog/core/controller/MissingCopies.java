package io.mlog.core.controller;

import io.mlog.core.metadata.balance.ReplicaMoves;
import io.mlog.core.metadata.command.MetadataCommand.Reassignment;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.InternalTopic;
import io.mlog.model.TopicPartition;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Plans missing replicas of the brokers' internal topics, which were created while there were fewer
 * brokers. From metadata version 13, the balancer does that sooner for all but the schemas topic,
 * unless it is off. Only adds replicas, to {@value #MOST_AT_ONCE} partitions at a time.
 *
 * <p>A partition gets its replicas once the partition and the number of brokers in service have not
 * changed for {@value #PATIENCE_MS} ms. So a node that is being removed gets no replicas, and
 * partitions that an operator moves, or has just moved, are left alone, as are pinned ones. One
 * thread.
 */
public final class MissingCopies {
    static final int MOST_AT_ONCE = 4;
    static final long PATIENCE_MS = 10_000;

    private final int replicas;
    private final String schemasTopic;
    private Map<TopicPartition, Lack> lacks = Map.of();

    /** A partition with too few replicas, as it was when that was first seen. */
    private record Lack(int partitionEpoch, int brokers, long sinceMs) {}

    /**
     * Plans {@code replicas} replicas of each partition, or as many as there are brokers in
     * service.
     */
    public MissingCopies(int replicas, String schemasTopic) {
        this.schemasTopic = schemasTopic;
        this.replicas = replicas;
    }

    /** The reassignments to make now; the same ones are returned again only after another wait. */
    public List<Reassignment> due(MetadataImage image, long nowMs) {
        int brokers =
                (int)
                        image.brokers().values().stream()
                                .filter(broker -> broker.active() && !broker.leaving())
                                .count();
        int wanted = Math.min(replicas, brokers);
        int mostNow = MOST_AT_ONCE;
        Map<TopicPartition, Lack> next = new LinkedHashMap<>();
        for (TopicImage topic : image.topicsByName().values()) {
            if (InternalTopic.of(topic.name(), schemasTopic).isEmpty()) {
                continue;
            }
            for (PartitionImage partition : topic.partitions()) {
                if (partition.isReassigning()) {
                    mostNow--;
                } else if (partition.hasLeader()
                        && !partition.origin().pinned()
                        && topic.shouldGrow(partition.replicas().size(), wanted, replicas)) {
                    TopicPartition name = new TopicPartition(topic.name(), partition.partition());
                    next.put(name, lack(name, partition.partitionEpoch(), brokers, nowMs));
                }
            }
        }
        lacks = next;
        List<TopicPartition> due =
                next.entrySet().stream()
                        .filter(each -> nowMs - each.getValue().sinceMs >= PATIENCE_MS)
                        .map(Map.Entry::getKey)
                        .limit(Math.max(0, mostNow))
                        .toList();
        due.forEach(next::remove);
        return due.isEmpty() ? List.of() : grown(image, due, wanted);
    }

    private Lack lack(TopicPartition name, int partitionEpoch, int brokers, long nowMs) {
        Lack before = lacks.get(name);
        return before != null
                        && before.partitionEpoch == partitionEpoch
                        && before.brokers == brokers
                ? before
                : new Lack(partitionEpoch, brokers, nowMs);
    }

    private static List<Reassignment> grown(
            MetadataImage image, List<TopicPartition> partitions, int wanted) {
        ReplicaMoves moves = new ReplicaMoves(image);
        return partitions.stream()
                .flatMap(name ->
                        image.topic(name.topic()).stream()
                                .flatMap(topic ->
                                        moves
                                                .resize(topic, Set.of(name.partition()), wanted)
                                                .stream()))
                .toList();
    }
}
