package io.mlog.core.metadata.image;

import io.mlog.model.InternalTopics;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import java.util.Map;
import java.util.Optional;

/**
 * What the metadata knows about the remote store. It is separate from the topics, so an upload
 * neither raises a partition epoch nor makes brokers reapply a partition.
 *
 * @param logs by topic and partition number; only partitions that have used the store
 * @param restore empty unless the cluster was, or is being, restored from a backup
 * @param backlogs the partitions that may have records for which uploaded group state did not wait,
 *     each with the metadata index from which group state waits for it
 */
public record RemoteImage(
        Map<TopicId, Map<Integer, RemoteLog>> logs,
        Optional<RestoreState> restore,
        StoreIdentity identity,
        Map<TopicIdPartition, Long> backlogs) {
    public static final RemoteImage EMPTY = new RemoteImage(Map.of());

    public RemoteImage {
        logs = SharedMap.copyOf(logs);
        backlogs = SharedMap.copyOf(backlogs);
    }

    /** Of a cluster that was not restored. */
    public RemoteImage(Map<TopicId, Map<Integer, RemoteLog>> logs) {
        this(logs, Optional.empty(), StoreIdentity.NONE, Map.of());
    }

    /** Whether any partition has used the store. */
    public boolean isUsed() {
        return logs.values().stream()
                .anyMatch(topic -> topic.values().stream().anyMatch(RemoteLog::isUsed));
    }

    /** Whether a restore has begun and not finished. */
    public boolean isRestoring() {
        return restore.isPresent() && !restore.get().finished();
    }

    /**
     * Whether, with these configs, a replica may need the store for records that another one has.
     */
    public boolean mayServeReplicas(TopicImage topic, int partition, Map<String, String> configs) {
        return !of(topic.id(), partition).isEmpty()
                && topic.partitions().get(partition).replicas().size() > 1
                && !configs.getOrDefault(TopicConfigs.CLEANUP_POLICY, "").contains("compact")
                && !InternalTopics.contains(topic.name());
    }

    /** The remote logs of a topic, by partition number. */
    public Map<Integer, RemoteLog> of(TopicId topic) {
        return logs.getOrDefault(topic, Map.of());
    }

    /** The remote log of a partition, or {@link RemoteLog#NONE}. */
    public RemoteLog of(TopicId topic, int partition) {
        return logs.isEmpty() ? RemoteLog.NONE : of(topic).getOrDefault(partition, RemoteLog.NONE);
    }

    public RemoteLog of(TopicIdPartition partition) {
        return of(partition.topicId(), partition.partition());
    }
}
