package io.mlog.core.metadata.image;

import io.mlog.core.access.AccessEdit;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A decided fact. Only {@link ImageReplay} turns facts into the next image; a fact is never
 * refused.
 */
public sealed interface MetadataRecord {
    /**
     * The cluster was founded.
     *
     * @param level which generation of decision code all nodes run
     */
    record ClusterCreated(String clusterId, int level) implements MetadataRecord {}

    /** The cluster runs newer decision code from the next command on. */
    record LevelRaised(int level) implements MetadataRecord {}

    /** A broker started; replaces its earlier registration. */
    record BrokerRegistered(BrokerImage broker) implements MetadataRecord {}

    /**
     * A broker was fenced or unfenced, or began to stop.
     *
     * @param fenced whether it may neither lead nor be in sync
     * @param shuttingDown whether this boot of it is stopping
     */
    record BrokerStateChange(int brokerId, boolean fenced, boolean shuttingDown)
            implements MetadataRecord {}

    /** The decommissioning of a broker began or was cancelled. */
    record LeavingChange(int brokerId, boolean leaving) implements MetadataRecord {}

    /** A partition was pinned or unpinned, or a move of the balancer began or ended. */
    record OriginChange(TopicPartition partition, AssignmentOrigin origin, int partitionEpoch)
            implements MetadataRecord {}

    /** The balancer began or finished a part of its work. */
    record BalanceProgressed(BalanceProgress progress) implements MetadataRecord {}

    /** A partition's part in the remote store changed. */
    record RemoteLogChanged(TopicIdPartition partition, RemoteLog log) implements MetadataRecord {}

    /** The remote store was adopted, marked or contested. */
    record StoreIdentityChanged(StoreIdentity identity) implements MetadataRecord {}

    /** An entry of {@link RemoteImage#backlogs} is set, or removed if the index is 0. */
    record BacklogChanged(TopicIdPartition partition, long sinceIndex) implements MetadataRecord {}

    /** A restore began or finished, or its source was taken over. */
    record RestoreChanged(RestoreState state) implements MetadataRecord {}

    /** A broker is forgotten. */
    record BrokerUnregistered(int brokerId) implements MetadataRecord {}

    /** A topic exists, still without partitions. */
    record TopicCreated(String name, TopicId id, Map<String, String> configs)
            implements MetadataRecord {}

    /** The topic's next partition exists; its index is the number of partitions before it. */
    record PartitionCreated(String topic, PartitionImage partition) implements MetadataRecord {}

    /** The topic is gone. */
    record TopicDeleted(String name, TopicId id) implements MetadataRecord {}

    /**
     * A new leadership of a partition.
     *
     * @param leader broker id or {@link PartitionImage#NO_LEADER}
     */
    record LeaderChange(TopicPartition partition, int leader, int leaderEpoch, int partitionEpoch)
            implements MetadataRecord {}

    /**
     * The in-sync replicas of a partition changed.
     *
     * @param lostDirectory see {@link PartitionImage#lostDirectory}
     */
    record IsrUpdate(
            TopicPartition partition,
            List<Integer> isr,
            @Nullable String lostDirectory,
            int partitionEpoch)
            implements MetadataRecord {
        public IsrUpdate {
            isr = List.copyOf(isr);
        }
    }

    /**
     * The eligible replicas of a partition changed, or replicas reported their logs.
     *
     * @param eligible see {@link PartitionImage#eligible}
     * @param logs see {@link PartitionImage#logs}
     */
    record CandidatesChange(
            TopicPartition partition,
            List<Integer> eligible,
            List<ReplicaLog> logs,
            int partitionEpoch)
            implements MetadataRecord {
        public CandidatesChange {
            eligible = List.copyOf(eligible);
            logs = List.copyOf(logs);
        }
    }

    /** The replicas of a partition changed, or those that a reassignment adds and removes. */
    record ReplicasChange(
            TopicPartition partition,
            List<Integer> replicas,
            List<Integer> adding,
            List<Integer> removing,
            int partitionEpoch)
            implements MetadataRecord {
        public ReplicasChange {
            replicas = List.copyOf(replicas);
            adding = List.copyOf(adding);
            removing = List.copyOf(removing);
        }
    }

    /**
     * A topic's config changed.
     *
     * @param value null: back to the default
     */
    record ConfigChanged(String topic, String name, @Nullable String value)
            implements MetadataRecord {}

    /** A broker, all brokers or a group have these configs, and no others. */
    record ConfigsReplaced(ConfigOwner owner, Map<String, String> configs)
            implements MetadataRecord {
        public ConfigsReplaced {
            configs = Map.copyOf(configs);
        }
    }

    /** All producer ids below {@code nextProducerId} are given out. */
    record ProducerIdsAllocated(long nextProducerId) implements MetadataRecord {}

    /** More schema IDs may be in use. */
    record SchemaIdsChanged(SchemaIds ids) implements MetadataRecord {}

    /**
     * A topic's {@code min.insync.replicas} was marked as lowered by mlog.
     *
     * @param wanted see {@link LoweredMinIsr#wanted}; null removes the mark
     */
    record MinIsrMarked(String topic, @Nullable Integer wanted) implements MetadataRecord {}

    /** The declared or the agreed defaults have changed. */
    record DefaultsChanged(ClusterDefaults defaults) implements MetadataRecord {}

    /** A share group has lost records. Null means that the loss was acknowledged. */
    record MissedOffsetsChanged(String group, @Nullable MissedOffsets offsets)
            implements MetadataRecord {}

    /** A link was created or altered. */
    record LinkChanged(Link link) implements MetadataRecord {}

    /** A link is gone, and its remaining topics are ordinary topics. */
    record LinkDeleted(String name) implements MetadataRecord {}

    /** A topic was linked, or its state in the link changed. */
    record LinkedTopicChanged(LinkedTopic topic) implements MetadataRecord {}

    /** The set of ACLs and quotas that a link has added changed. */
    record AccessCopied(String link, List<AccessEdit> edits) implements MetadataRecord {}

    /** These groups, and no others, have moved from a link's source to this cluster. */
    record GroupsMoved(String link, Set<String> groups) implements MetadataRecord {}

    /** Another cluster has fenced a topic. Null means that the fence was lifted. */
    record FenceChanged(TopicId topic, @Nullable String clusterId) implements MetadataRecord {}

    /** A kept topic was added or changed. Null means that it was undeleted or discarded. */
    record KeptChanged(TopicId id, @Nullable KeptTopic topic) implements MetadataRecord {}

    /** Kept data must be deleted. Null means that it is deleted everywhere. */
    record DiscardChanged(TopicId id, KeptImage.@Nullable Discarded discarded)
            implements MetadataRecord {}

    /** The topic that the same command has created is an undeleted one. */
    record TopicReturned(TopicId id, KeptImage.Returned returned) implements MetadataRecord {}

    /** What is known about the open transactions of a deleted or undeleted topic has changed. */
    record KeptTransactionsChanged(TopicId id, KeptTransactions transactions)
            implements MetadataRecord {}

    /** Retention spares a live topic. Null means that it applies again. */
    record GraceChanged(TopicId id, KeptImage.@Nullable Grace grace) implements MetadataRecord {}

    /** Users, ACLs or quotas changed. */
    record AccessChanged(List<AccessEdit> edits) implements MetadataRecord {}
}
