package io.mlog.partitions;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import io.mlog.services.records.PartitionFetched;
import io.mlog.services.records.PartitionStatus;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The partitions of which this broker has a replica. Only the reconciler adds and removes; any
 * thread may read.
 */
public final class HostedPartitions {
    private final Map<TopicPartition, Partition> partitions = new ConcurrentHashMap<>();
    private final Map<TopicIdPartition, Partition> byId = new ConcurrentHashMap<>();

    /** Replicas that this broker should have but could not open. */
    private final Map<TopicPartition, UnopenedReplica> unopened = new ConcurrentHashMap<>();

    private final LeaderTicks ticks = new LeaderTicks();
    private final AtomicLong changes = new AtomicLong();
    private final AtomicLong lostRecords = new AtomicLong();

    private volatile long rolesIndex;
    private volatile Runnable onSomeRolesTaken = () -> {};
    private volatile Predicate<TopicPartition> othersHave = name -> false;

    /** The index of the metadata from which all hosted replicas have taken their roles. */
    public long rolesIndex() {
        return rolesIndex;
    }

    public void rolesIndex(long index) {
        rolesIndex = index;
    }

    /** The small topics have their new roles, and the large ones will take a while. */
    public void someRolesTaken() {
        onSomeRolesTaken.run();
    }

    void onSomeRolesTaken(Runnable listener) {
        onSomeRolesTaken = listener;
    }

    /** The hosted replica of that name, null when there is none. */
    public @Nullable Partition find(TopicPartition name) {
        return partitions.get(name);
    }

    /** The same by topic id, for followers. */
    @Nullable FetchSource find(TopicIdPartition id) {
        Partition partition = byId.get(id);
        return partition == null ? null : partition.reader();
    }

    /** All hosted replicas; may miss the latest changes. */
    public Collection<Partition> all() {
        return partitions.values();
    }

    /** Rises after a partition was added to {@link #all} or removed. */
    public long changes() {
        return changes.get();
    }

    /**
     * Starts serving {@code partition}.
     *
     * @return whether it was noted before as one that could not be opened
     */
    public boolean add(Partition partition) {
        Partition before = partitions.putIfAbsent(partition.name(), partition);
        if (before != null) {
            throw new IllegalStateException(partition.name() + " is hosted already");
        }
        byId.put(idOf(partition), partition);
        ticks.add(partition);
        changes.incrementAndGet();
        return unopened.remove(partition.name()) != null;
    }

    /**
     * Notes a replica that this broker should have but could not open.
     *
     * @return whether it was not noted before
     */
    public boolean add(UnopenedReplica replica) {
        return unopened.put(replica.name(), replica) == null;
    }

    /** Removes a replica that could not be opened and that this broker should not have any more. */
    public void forget(TopicPartition name) {
        unopened.remove(name);
    }

    /**
     * The replicas that this broker should have but could not open; may miss the latest changes.
     */
    public Collection<UnopenedReplica> unopened() {
        return unopened.values();
    }

    /**
     * Runs the periodic work of the partitions that have some: see {@link Partition#tick}. One
     * thread calls it every 500 ms.
     *
     * @param unsound whether a log may be offline or damaged
     * @return the number of partitions that were visited
     */
    public int tick(int self, long controllerSilentMs, boolean unsound, IsrProposals proposals) {
        int visits = ticks.tick(partitions, controllerSilentMs, unsound);
        unopened.values().forEach(each -> each.resign(self, proposals));
        return visits;
    }

    /** The status of a replica that this broker has or should have. */
    Optional<PartitionStatus> status(TopicPartition name) {
        Partition partition = partitions.get(name);
        return partition == null
                ? Optional.ofNullable(unopened.get(name)).map(UnopenedReplica::status)
                : Optional.of(partition.status());
    }

    /**
     * Stops serving the partition: later requests do not find it, waiting ones are answered. Waits
     * for a change of its log in progress, so that the log can be deleted.
     */
    public void remove(Partition partition) {
        if (partitions.remove(partition.name(), partition)) {
            byId.remove(idOf(partition), partition);
            changes.incrementAndGet();
            partition.stop(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                    "partition " + partition.name() + " was deleted");
            partition.awaitLogChange();
            lostRecords.addAndGet(partition.takeLostRecords());
        }
    }

    /**
     * Number of committed records that this broker has truncated since its start. It includes
     * removed replicas, because Prometheus takes a counter that decreases for a restart.
     */
    long lostRecords() {
        return lostRecords.addAndGet(all().stream().mapToLong(Partition::takeLostRecords).sum());
    }

    private static TopicIdPartition idOf(Partition partition) {
        return new TopicIdPartition(partition.topicId(), partition.name().partition());
    }

    /** Sets the check whether other brokers have a partition that is not hosted here. */
    public void othersHave(Predicate<TopicPartition> newOthersHave) {
        othersHave = newOthersHave;
    }

    /** The answer for a partition that is not hosted here. */
    PartitionFetched absent(TopicPartition name) {
        MlogException why = refusal(name);
        return PartitionFetched.refused(name, why.code(), why.reason());
    }

    /** Why a partition that is not hosted here cannot be used here. */
    public MlogException refusal(TopicPartition name) {
        UnopenedReplica missing = unopened.get(name);
        if (missing != null) {
            return missing.refusal();
        }
        return othersHave.test(name)
                ? new MlogException(
                        ErrorCode.NOT_LEADER,
                        "this broker has no replica of "
                                + name
                                + ": send the request to the leader")
                : new MlogException(
                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                        "this broker has no partition "
                                + name
                                + "; check the name with 'mlog topic list'");
    }
}
