package io.mlog.core.metadata.command;

import io.mlog.core.access.AccessEdit;
import io.mlog.core.metadata.image.BalanceGoal;
import io.mlog.core.metadata.image.BalanceProgress;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.ConfigEdit;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.MissedOffsets;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.metadata.image.ReplicaLog;
import io.mlog.core.metadata.image.SchemaIds;
import io.mlog.core.metadata.image.StoreIdentity;
import io.mlog.core.replication.IsrProposal;
import io.mlog.model.HostPort;
import io.mlog.model.OffsetGap;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A request that goes through the metadata log and is decided by {@link
 * io.mlog.core.metadata.MetadataMachine} when it is applied. Data that a decision needs beyond the
 * image is in the command: the time, random bits, new ids.
 *
 * <p>{@link io.mlog.core.metadata.codec.CommandCodec} gives every command a number that is never
 * used for another.
 */
public sealed interface MetadataCommand {
    /**
     * Founds the cluster, once; the same id again changes nothing.
     *
     * @param clusterId random, permanent
     * @param level which generation of decision code all nodes are to run
     */
    record CreateCluster(String clusterId, int level) implements MetadataCommand {
        /** With the newest decision code of this build. */
        public CreateCluster(String clusterId) {
            this(clusterId, MetadataLevel.NEWEST);
        }
    }

    /**
     * Switches the cluster to newer decision code, when all its brokers know it. A level that is
     * not newer changes nothing; there is no way back.
     *
     * @param level see {@link MetadataLevel}
     * @param withoutOffline whether brokers that lack the level are disregarded. Releases up to
     *     0.4.0 cannot read such a command, so all their brokers must be fenced.
     */
    record RaiseLevel(int level, boolean withoutOffline) implements MetadataCommand {
        public RaiseLevel(int level) {
            this(level, false);
        }
    }

    /**
     * Announces a start of a broker's process. The broker does not act on metadata before the image
     * holds this boot epoch. The command fences the node's earlier boot, so that two boots never
     * lead in one leader epoch. This boot stays fenced until {@link UnfenceBroker}: it leads
     * nothing, and is in an ISR only as its last member.
     *
     * @param nodeId the operator's name for the node; a new one gets the next broker id
     * @param directoryId random name of its data directory. A name other than before means another
     *     disk, without the replicas that were in sync.
     * @param bootEpoch higher than that of every earlier start of the node
     * @param clientAddress address for clients; null: each client gets the address that it
     *     connected to
     * @param rpcAddress where other brokers reach it
     * @param raftAddress where its Raft transport listens
     * @param rack null for none
     * @param gossipPort see {@link BrokerImage#gossipPort}
     */
    record RegisterBroker(
            String nodeId,
            String directoryId,
            long bootEpoch,
            @Nullable HostPort clientAddress,
            HostPort rpcAddress,
            HostPort raftAddress,
            @Nullable String rack,
            String version,
            int gossipPort,
            long budgetBytes)
            implements MetadataCommand {
        /** A registration without a port or budget. */
        public RegisterBroker(
                String nodeId,
                String directoryId,
                long bootEpoch,
                @Nullable HostPort clientAddress,
                HostPort rpcAddress,
                HostPort raftAddress,
                @Nullable String rack,
                String version) {
            this(
                    nodeId,
                    directoryId,
                    bootEpoch,
                    clientAddress,
                    rpcAddress,
                    raftAddress,
                    rack,
                    version,
                    BrokerImage.UNREGISTERED,
                    BrokerImage.UNREGISTERED);
        }
    }

    /**
     * Lets a registered broker lead. It becomes leader of the leaderless partitions in whose ISR it
     * is.
     *
     * @param bootEpoch of the boot that asks; refused if it is not the present one
     * @param suspects replicas of this broker whose log ends below an offset that it had once
     *     reached (stored high watermark or recovery point): they leave the ISR first, except where
     *     they are its only member
     */
    record UnfenceBroker(int brokerId, long bootEpoch, List<TopicIdPartition> suspects)
            implements MetadataCommand {
        public UnfenceBroker {
            suspects = List.copyOf(suspects);
        }
    }

    /**
     * Takes a broker out of service: it leads nothing, and leaves every ISR except those in which
     * it is the only member.
     *
     * @param bootEpoch of the boot that is gone; refused if it is not the present one
     */
    record FenceBroker(int brokerId, long bootEpoch) implements MetadataCommand {}

    /**
     * Moves the leaderships of a broker to others and takes it out of each ISR that has other
     * members. Repeated until nothing is left to move; the answer is {@link
     * CommandResult.Outcome.LeadershipsLeft}. This boot gets no leadership and no replica any more.
     */
    record BeginShutdown(int brokerId, long bootEpoch) implements MetadataCommand {}

    /** Removes a fenced broker that holds no replica. Its id is never given to another broker. */
    record UnregisterBroker(int brokerId) implements MetadataCommand {}

    /**
     * Changes the ISRs of partitions, at the request of their leader: each a compare-and-set with a
     * result of its own, {@link CommandResult.Outcome.PartitionResults} in this order. Every
     * accepted change raises the partition epoch, even if the ISR stays the same: this is how a
     * leader withdraws an earlier proposal. A leader that proposes an ISR of other members, without
     * itself, gives the leadership to one of them.
     *
     * @param leaderId leader of the partitions
     * @param bootEpoch of the leader's boot
     * @param changes 1 to {@link io.mlog.core.metadata.image.MetadataLimits#CHANGES_AT_ONCE}, each
     *     of another partition
     */
    record ChangePartitions(int leaderId, long bootEpoch, List<IsrChange> changes)
            implements MetadataCommand {
        public ChangePartitions {
            changes = List.copyOf(changes);
        }
    }

    /** The ISR that the leader of a partition proposes; its members may be in any order. */
    record IsrChange(TopicIdPartition partition, IsrProposal proposal) {}

    /**
     * Elects leaders. The answer is {@link CommandResult.Outcome.PartitionResults}: for each
     * partition of {@code partitions} in this order, or for those that changed.
     *
     * @param partitions at most {@link io.mlog.core.metadata.image.MetadataLimits#CHANGES_AT_ONCE};
     *     empty for all
     * @param atMost when {@code partitions} is empty: how many are changed by this command, 1 to
     *     {@link io.mlog.core.metadata.image.MetadataLimits#CHANGES_AT_ONCE}
     */
    record ElectLeaders(Election election, List<TopicPartition> partitions, int atMost)
            implements MetadataCommand {
        public ElectLeaders {
            partitions = List.copyOf(partitions);
        }
    }

    /** Which replicas an election may choose. */
    enum Election {
        /** The first replica, when it is in sync. */
        PREFERRED,
        /**
         * Any live replica of a partition that has no leader, the longest log first: records that
         * only other replicas have are lost. Works whatever the topic's configuration says.
         */
        UNCLEAN,
        /**
         * The longest log among the live replicas of the last in-sync set, without waiting for the
         * others. From {@link MetadataLevel} 3 on.
         */
        LONGEST_LOG
    }

    /**
     * Reports the logs that this broker has of leaderless partitions, so that the replica with the
     * longest log becomes leader. A leader that cannot read or write its copy gives up the
     * leadership with such a report. From {@link MetadataLevel} 3 on.
     *
     * @param bootEpoch of the boot whose logs these are; refused if it is not the present one
     * @param reports 1 to {@link io.mlog.core.metadata.image.MetadataLimits#CHANGES_AT_ONCE}, each
     *     of another partition
     */
    record ReportLogs(int brokerId, long bootEpoch, List<LogReport> reports)
            implements MetadataCommand {
        public ReportLogs {
            reports = List.copyOf(reports);
        }
    }

    /**
     * One log of a {@link ReportLogs}.
     *
     * @param leaderEpoch of the partition when the log was read; the report is ignored in any other
     *     epoch
     * @param lastEpoch see {@link ReplicaLog} for this and the next parameters
     */
    record LogReport(
            TopicIdPartition partition,
            int leaderEpoch,
            int lastEpoch,
            long startOffset,
            long endOffset,
            long highWatermark) {
        /** The report of a copy that exists but cannot be used. */
        public static LogReport unusable(TopicIdPartition partition, int leaderEpoch) {
            return new LogReport(partition, leaderEpoch, -1, 0, ReplicaLog.UNUSABLE, 0);
        }

        /** Whether the metadata has this report already. */
        public boolean tells(ReplicaLog known) {
            return log(known.brokerId()).equals(known);
        }

        public ReplicaLog log(int brokerId) {
            return new ReplicaLog(brokerId, lastEpoch, startOffset, endOffset, highWatermark);
        }
    }

    /**
     * Moves partitions to other brokers: the new replicas join, and once they are in sync the old
     * ones go. The answer is {@link CommandResult.Outcome.PartitionResults} in this order. From
     * {@link MetadataLevel} 9 on, this pins the partitions.
     *
     * @param reassignments 1 to {@link io.mlog.core.metadata.image.MetadataLimits#CHANGES_AT_ONCE},
     *     each of another partition
     */
    record ReassignPartitions(List<Reassignment> reassignments) implements MetadataCommand {
        public ReassignPartitions {
            reassignments = List.copyOf(reassignments);
        }
    }

    /**
     * The replicas that a partition is to have.
     *
     * @param replicas broker ids, the preferred leader first; empty to cancel the reassignment
     *     under way and keep the earlier replicas
     */
    record Reassignment(TopicPartition partition, List<Integer> replicas) {
        public Reassignment {
            replicas = List.copyOf(replicas);
        }
    }

    /**
     * As {@link ReassignPartitions}, for replicas that the cluster chose: it pins nothing. From
     * {@link MetadataLevel} 9 on.
     */
    record ResizePartitions(List<Reassignment> reassignments) implements MetadataCommand {
        public ResizePartitions {
            reassignments = List.copyOf(reassignments);
        }
    }

    /**
     * As {@link ResizePartitions}, for a replication factor that a user has named: it no longer
     * follows the cluster's size. From {@link MetadataLevel} 13 on.
     */
    record SetReplicationFactor(List<Reassignment> reassignments) implements MetadataCommand {
        public SetReplicationFactor {
            reassignments = List.copyOf(reassignments);
        }
    }

    /**
     * Starts or cancels moves of the balancer. Each is a compare-and-set, so it cannot overwrite a
     * later change by an operator. The answer is {@link CommandResult.Outcome.PartitionResults} in
     * this order. From {@link MetadataLevel} 9 on.
     */
    record MovePartitions(List<PartitionMove> moves) implements MetadataCommand {
        public MovePartitions {
            moves = List.copyOf(moves);
        }
    }

    /**
     * One move of the balancer.
     *
     * @param partitionEpoch the epoch on which the move was decided
     * @param replicas as many as the partition has, or more for {@link
     *     BalanceGoal#REPLICATION_FACTOR}; empty to cancel the balancer's move
     */
    record PartitionMove(
            TopicIdPartition partition,
            int partitionEpoch,
            List<Integer> replicas,
            BalanceGoal goal) {
        public PartitionMove {
            replicas = List.copyOf(replicas);
        }
    }

    /**
     * Lets the balancer move partitions that an operator assigned explicitly. The answer is {@link
     * CommandResult.Outcome.PartitionResults} in this order. From {@link MetadataLevel} 9 on.
     */
    record UnpinPartitions(List<TopicPartition> partitions) implements MetadataCommand {
        public UnpinPartitions {
            partitions = List.copyOf(partitions);
        }
    }

    /**
     * Begins or cancels the decommissioning of a broker. The balancer moves the replicas off a
     * leaving broker. From {@link MetadataLevel} 9 on.
     */
    record MarkLeaving(int brokerId, boolean leaving) implements MetadataCommand {}

    /**
     * Changes remote logs, at the request of their leaders. A change that does not apply is
     * ignored, so the submitter reads the result from the image. From {@link MetadataLevel} 10 on.
     *
     * @param changes at most {@link io.mlog.core.metadata.image.MetadataLimits#CHANGES_AT_ONCE},
     *     applied in this order
     */
    record CommitRemote(List<RemoteChange> changes) implements MetadataCommand {
        public CommitRemote {
            changes = List.copyOf(changes);
        }
    }

    /**
     * Replaces the identity of the remote store; ignored unless it is {@code expected}. From {@link
     * MetadataLevel} 11 on.
     */
    record SetStoreIdentity(StoreIdentity expected, StoreIdentity next)
            implements MetadataCommand {}

    /**
     * Backs up every present and future topic that does not opt out. From {@link MetadataLevel} 13
     * on.
     */
    record BackUpAllTopics() implements MetadataCommand {}

    /**
     * Removes these backlogs of uploads, unless a later one has replaced them. From {@link
     * MetadataLevel} 11 on.
     *
     * @param backlogs the metadata index at which each began
     */
    record EndBacklogs(Map<TopicIdPartition, Long> backlogs) implements MetadataCommand {
        public EndBacklogs {
            backlogs = Map.copyOf(backlogs);
        }
    }

    /** One change of a {@link CommitRemote}. It applies only in the present leader epoch. */
    sealed interface RemoteChange {
        TopicIdPartition partition();

        int leaderEpoch();

        /** A new manifest is in the store. Applies only if it has the next sequence. */
        record Uploaded(TopicIdPartition partition, RemoteLog log) implements RemoteChange {
            @Override
            public int leaderEpoch() {
                return log.version().leaderEpoch();
            }
        }

        /**
         * An upload whose manifest lacks objects that a shortened retention has removed, together
         * with the next remote log of the entry that keeps them. Either both apply or neither. From
         * metadata version 12.
         */
        record Kept(Uploaded uploaded, TopicId entry, RemoteLog log) implements RemoteChange {
            @Override
            public TopicIdPartition partition() {
                return uploaded.partition();
            }

            @Override
            public int leaderEpoch() {
                return uploaded.leaderEpoch();
            }
        }

        /** The records below {@code start} are deleted. Needs no access to the store. */
        record Deleted(TopicIdPartition partition, int leaderEpoch, long start)
                implements RemoteChange {}

        /**
         * The leader has rebuilt its log from the store. It serves the partition from the next
         * leader epoch on, which also makes coordinators load the log. If a link copies the
         * partition again from offset 0, this removes the remote log.
         */
        record Rebuilt(TopicIdPartition partition, int leaderEpoch) implements RemoteChange {}

        /**
         * Tiering is disabled, and every replica has the remote records. From metadata version 11.
         */
        record Released(TopicIdPartition partition, int leaderEpoch) implements RemoteChange {}

        /** A restore or a failover has skipped these offsets. From metadata version 11. */
        record Skipped(TopicIdPartition partition, int leaderEpoch, OffsetGap gap)
                implements RemoteChange {}

        /**
         * The replicas have carried out the truncation of a linked partition, so that copying
         * continues in the next leader epoch. From metadata version 11.
         */
        record Truncated(TopicIdPartition partition, int leaderEpoch) implements RemoteChange {}
    }

    /**
     * Applies steps of a restore in their order, all of them or none. From {@link MetadataLevel} 10
     * on.
     *
     * @param source ID of the cluster that wrote the backup
     * @param backupIndex a cluster only ever accepts the steps of one backup
     */
    record Restore(String source, long backupIndex, List<RestoreStep> steps)
            implements MetadataCommand {
        public Restore {
            steps = List.copyOf(steps);
        }
    }

    /** Changes what is kept of deleted records. From {@link MetadataLevel} 12 on. */
    record ChangeKept(KeptStep step) implements MetadataCommand {}

    /**
     * Applies steps of cluster links in their order, all of them or none. From {@link
     * MetadataLevel} 11 on.
     *
     * @param steps at most {@link io.mlog.core.metadata.image.MetadataLimits#CHANGES_AT_ONCE}
     */
    record ChangeLink(List<? extends LinkStep> steps) implements MetadataCommand {
        public ChangeLink {
            steps = List.copyOf(steps);
        }

        public ChangeLink(LinkStep step) {
            this(List.of(step));
        }
    }

    /** Records the work that the balancer has begun. From {@link MetadataLevel} 9 on. */
    record SetBalanceProgress(BalanceProgress progress) implements MetadataCommand {}

    /**
     * Creates a topic.
     *
     * @param topicId random; must not be in use
     * @param partitions 1 to {@link
     *     io.mlog.core.metadata.image.MetadataLimits#PARTITIONS_OF_TOPIC}, or {@link #DEFAULT}
     * @param replicas copies of each partition, the leader's included, or {@link #DEFAULT}
     * @param assignments broker ids by partition, the preferred leader first; empty to let the
     *     machine place them. With assignments, {@code partitions} and {@code replicas} are {@link
     *     #DEFAULT} or agree with them.
     * @param configs see {@link io.mlog.core.metadata.image.TopicConfigs}
     */
    record CreateTopic(
            String name,
            TopicId topicId,
            int partitions,
            int replicas,
            List<List<Integer>> assignments,
            Map<String, String> configs)
            implements MetadataCommand {
        public CreateTopic {
            assignments = assignments.stream().map(List::copyOf).toList();
            configs = Map.copyOf(configs);
        }
    }

    /**
     * Deletes a topic; its name is free at once.
     *
     * @param expectedId the command is refused when the name belongs to another topic by now;
     *     {@link TopicId#ZERO} deletes the topic whatever its id
     */
    record DeleteTopic(String name, TopicId expectedId) implements MetadataCommand {}

    /**
     * Raises a topic's number of partitions.
     *
     * @param total number of partitions afterwards
     * @param assignments broker ids of the new partitions, empty to let the machine place them
     */
    record CreatePartitions(String topic, int total, List<List<Integer>> assignments)
            implements MetadataCommand {
        public CreatePartitions {
            assignments = assignments.stream().map(List::copyOf).toList();
        }
    }

    /** Edits a topic's configuration, in the order given; applies all edits or none. */
    record SetTopicConfigs(String topic, List<ConfigEdit> edits) implements MetadataCommand {
        public SetTopicConfigs {
            edits = List.copyOf(edits);
        }
    }

    /** Replaces all configs set for the topic by {@code configs}. */
    record ReplaceTopicConfigs(String topic, Map<String, String> configs)
            implements MetadataCommand {
        public ReplaceTopicConfigs {
            configs = Map.copyOf(configs);
        }
    }

    /**
     * Changes the configs of a broker, of all brokers or of a group, all of them or none. From
     * {@link MetadataLevel} 6 on. Whoever submits it has checked names and values: the metadata
     * only keeps them.
     *
     * @param replace whether configs that {@code edits} does not put are reset
     * @param edits each puts or resets a value; there are no lists among these configs
     */
    record SetConfigs(ConfigOwner owner, boolean replace, List<ConfigEdit> edits)
            implements MetadataCommand {
        public SetConfigs {
            edits = List.copyOf(edits);
        }
    }

    /**
     * Reserves producer ids that were never given out before.
     *
     * @param count 1 to {@link io.mlog.core.metadata.image.MetadataLimits#PRODUCER_IDS_AT_ONCE}
     * @param ownRange whether a cluster that has assigned no ID starts in its own {@link
     *     io.mlog.core.metadata.image.ProducerIdRange}. From {@link MetadataLevel} 11 on.
     */
    record AllocateProducerIds(int count, boolean ownRange) implements MetadataCommand {
        public AllocateProducerIds(int count) {
            this(count, false);
        }
    }

    /** Records that these schema IDs may be in use. It may be repeated. */
    record RaiseSchemaIds(SchemaIds ids) implements MetadataCommand {}

    /** Replaces {@link SchemaIds#stored}. */
    record SetStoredSchemaIds(Map<String, Integer> ids) implements MetadataCommand {}

    /**
     * Restores each {@code min.insync.replicas} that mlog lowered, if enough replicas are in sync.
     */
    record RestoreMinIsr() implements MetadataCommand {}

    /**
     * Records the {@link io.mlog.core.metadata.image.ClusterDefaults} with which a broker was
     * started. A cluster without topics takes a value that it lacks without waiting for the other
     * brokers, so that the value applies to its first topic.
     */
    record DeclareDefaults(int brokerId, long bootEpoch, Map<String, String> values)
            implements MetadataCommand {
        public DeclareDefaults {
            values = Map.copyOf(values);
        }
    }

    /** Records the first loss of a share group, if there is room. Null acknowledges the loss. */
    record SetMissedOffsets(String group, @Nullable MissedOffsets offsets)
            implements MetadataCommand {}

    /**
     * Changes users, roles, ACLs and quotas.
     *
     * @param onlyWithoutUsers changes nothing when there is a user: for the first one
     */
    record ChangeAccess(List<AccessEdit> edits, boolean onlyWithoutUsers)
            implements MetadataCommand {
        public ChangeAccess {
            edits = List.copyOf(edits);
        }

        /** The lowest metadata version whose brokers can read this command. */
        public int level() {
            return edits.stream().anyMatch(AccessEdit::namesGroupOrRole)
                    ? MetadataLevel.GROUPS_AND_ROLES
                    : MetadataLevel.SECURITY;
        }
    }

    /**
     * A command that only earlier builds wrote: refused, without effect on the image.
     *
     * @param number of the command
     */
    record Retired(int number) implements MetadataCommand {}

    /**
     * Tells every node the leader's hash of the image after the {@code commandCount}-th command. A
     * node with another hash has diverged and stops.
     */
    record CompareImage(long commandCount, long imageHash) implements MetadataCommand {}

    /** In place of a number: the cluster's default. */
    int DEFAULT = -1;
}
