package io.mlog.core.metadata.image;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A partition as the metadata has it.
 *
 * <p>An in-sync replica is a broker id, and means the copy in the data directory with which the
 * broker is registered: a broker that registers with another directory leaves every ISR. Where it
 * was the only member its id stays in the ISR, and {@code lostDirectory} names the directory with
 * the copy.
 *
 * <p>{@code eligible} and {@code logs} are empty below {@link MetadataLevel} 3.
 *
 * @param partition index within the topic
 * @param replicas broker ids, the preferred leader first
 * @param isr committed in-sync replicas in the order of {@code replicas}, never empty
 * @param leader broker id of the leader, one of {@code isr}; {@link #NO_LEADER} while there is none
 * @param leaderEpoch number of the present leadership, 0 or more; rises with every change of {@code
 *     leader} and of the leader's boot, and when a replica goes
 * @param partitionEpoch number of the last change of this image, for compare-and-set; rises with
 *     every change
 * @param addingReplicas those of {@code replicas} that a reassignment brings in
 * @param removingReplicas those of {@code replicas} that are removed when all {@code
 *     addingReplicas} are in sync
 * @param lostDirectory directory that holds the only in-sync copy while the broker of {@code isr}
 *     runs on another directory; the partition then has no leader until that directory comes back
 *     or an unclean election gives the copy up. Null otherwise.
 * @param eligible replicas that left the ISR, as long as no leader has gone on without them, in the
 *     order of {@code replicas}: they have everything that was committed. The leader removes them
 *     with its next {@link io.mlog.core.metadata.command.MetadataCommand.ChangePartitions} that
 *     leaves enough in sync, and commits nothing before.
 * @param logs the logs that replicas have reported while there is no leader, in the order of {@code
 *     replicas}
 */
public record PartitionImage(
        int partition,
        List<Integer> replicas,
        List<Integer> isr,
        int leader,
        int leaderEpoch,
        int partitionEpoch,
        List<Integer> addingReplicas,
        List<Integer> removingReplicas,
        @Nullable String lostDirectory,
        List<Integer> eligible,
        List<ReplicaLog> logs,
        AssignmentOrigin origin) {
    /** In place of a broker id: the partition has no leader. */
    public static final int NO_LEADER = -1;

    public PartitionImage {
        replicas = List.copyOf(replicas);
        isr = List.copyOf(isr);
        addingReplicas = List.copyOf(addingReplicas);
        removingReplicas = List.copyOf(removingReplicas);
        eligible = List.copyOf(eligible);
        logs = List.copyOf(logs);
    }

    /** A partition without eligible replicas outside its ISR. */
    public PartitionImage(
            int partition,
            List<Integer> replicas,
            List<Integer> isr,
            int leader,
            int leaderEpoch,
            int partitionEpoch,
            List<Integer> addingReplicas,
            List<Integer> removingReplicas,
            @Nullable String lostDirectory) {
        this(
                partition,
                replicas,
                isr,
                leader,
                leaderEpoch,
                partitionEpoch,
                addingReplicas,
                removingReplicas,
                lostDirectory,
                List.of(),
                List.of(),
                AssignmentOrigin.CLUSTER);
    }

    /** A partition that is not being reassigned and has no lost directory. */
    public PartitionImage(
            int partition,
            List<Integer> replicas,
            List<Integer> isr,
            int leader,
            int leaderEpoch,
            int partitionEpoch) {
        this(
                partition,
                replicas,
                isr,
                leader,
                leaderEpoch,
                partitionEpoch,
                List.of(),
                List.of(),
                null);
    }

    public PartitionImage withOrigin(AssignmentOrigin other, int newPartitionEpoch) {
        return new PartitionImage(
                partition,
                replicas,
                isr,
                leader,
                leaderEpoch,
                newPartitionEpoch,
                addingReplicas,
                removingReplicas,
                lostDirectory,
                eligible,
                logs,
                other);
    }

    /**
     * The origin of this partition when it resumes with so many replicas. Nobody chose a
     * replication factor that the loss of brokers has lowered.
     */
    public AssignmentOrigin originWith(int remainingReplicas, int metadataVersion) {
        return metadataVersion >= MetadataLevel.AUTOMATIC_REPLICAS
                        && remainingReplicas < targetReplicas().size()
                ? AssignmentOrigin.AUTOMATIC
                : origin.atRest();
    }

    /** The replicas after the reassignment in progress. */
    public List<Integer> targetReplicas() {
        return removingReplicas.isEmpty()
                ? replicas
                : replicas.stream().filter(broker -> !removingReplicas.contains(broker)).toList();
    }

    /** Whether it has a leader. */
    public boolean hasLeader() {
        return leader != NO_LEADER;
    }

    /**
     * The last in-sync set that any leader knew: each of these replicas has everything that was
     * committed, unless its disk has lost it.
     */
    public List<Integer> lastSet() {
        return replicas.stream().filter(this::mayHaveAll).toList();
    }

    boolean mayHaveAll(int broker) {
        return isr.contains(broker) || eligible.contains(broker);
    }

    /** Whether the metadata counts on the copy that the broker's present boot has. */
    public boolean countsOn(int broker) {
        return mayHaveAll(broker) || logOf(broker).isPresent();
    }

    /** Whether the broker's copy is counted on, and the partition can go on with other copies. */
    public boolean canDoWithout(int broker) {
        return mayHaveAll(broker) && replicas.size() > 1;
    }

    /** The broker's report of its log, made since the partition has no leader. */
    public Optional<ReplicaLog> logOf(int broker) {
        return logs.stream().filter(log -> log.brokerId() == broker).findFirst();
    }

    /** Whether the partition has no leader, and a replica has reported a log that was in sync. */
    public boolean hasCandidate(LiveBrokers live) {
        return !hasLeader()
                && lostDirectory == null
                && !logs.isEmpty()
                && logs.stream().anyMatch(log -> log.canLead(live) && mayHaveAll(log.brokerId()));
    }

    /** Whether a reassignment adds or removes replicas. */
    public boolean isReassigning() {
        return !addingReplicas.isEmpty() || !removingReplicas.isEmpty();
    }

    /** Number of replicas without those that a reassignment still adds. */
    public int replicationFactor() {
        return replicas.size() - addingReplicas.size();
    }
}
