package io.mlog.groups.embed;

import io.mlog.groups.GroupTopics;
import io.mlog.groups.OffsetsTopic;
import io.mlog.groups.memory.PartitionLedger;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;

/**
 * Keeps the committed offsets of deleted topics, and the list of a share group's partitions in
 * them, while the topics can be undeleted. Kafka's coordinator stores offsets by topic name, so
 * they are moved out of it into {@link KeptRecord}s, which are stored by topic ID. They outlive a
 * group that expires, but not one that is deleted. Any thread; never blocks.
 */
public final class KeptOffsets {
    private final KeptPartition.Context context;
    private final Map<Integer, KeptPartition> loaded = new ConcurrentHashMap<>();
    private volatile TopicStates topics = TopicStates.NONE; // written under the monitor

    KeptOffsets(KeptPartition.Context context) {
        this.context = context;
    }

    /** Takes the cluster's topics, in order, before any response uses them. */
    public void topicsChanged(GroupTopics view) {
        synchronized (this) {
            topics = new TopicStates(view);
            loaded.values().forEach(partition -> partition.ledger().follow(topics));
        }
        loaded.values().forEach(KeptPartition::settle);
    }

    /** Whether the group's offsets are being restored, or are in the way of a new topic's. */
    public boolean isUnsettled(String group) {
        KeptPartition partition = loaded.get(OffsetsTopic.partitionFor(group));
        return partition != null && partition.ledger().isUnsettled(group);
    }

    /** The deleted topics that a response must leave out, because they are not moved yet. */
    public Set<String> hiddenTopics(String group) {
        KeptPartition partition = loaded.get(OffsetsTopic.partitionFor(group));
        return partition == null ? Set.of() : partition.ledger().hiddenTopics(group);
    }

    /** Deletes what is kept for a group that a user has deleted; fails if that may remain. */
    public CompletableFuture<Void> forget(String group) {
        KeptPartition partition = loaded.get(OffsetsTopic.partitionFor(group));
        return partition == null
                ? CompletableFuture.failedFuture(Errors.NOT_COORDINATOR.exception())
                : partition.forget(group);
    }

    /** Zero for an unknown name. */
    Uuid topicId(String name) {
        return topics.id(name);
    }

    KeptPartition loading(CoordinatorLoad load, PartitionLedger groups) {
        return new KeptPartition(context, load, groups);
    }

    synchronized void loaded(int partition, KeptPartition state) {
        state.ledger().follow(topics);
        loaded.put(partition, state);
    }

    void serving(int partition) {
        KeptPartition state = loaded.get(partition);
        if (state != null) {
            state.settle();
        }
    }

    /** A commit that was admitted before its topic was deleted may be appended after the move. */
    void appended(int partition, CoordinatorRecord record) {
        KeptPartition state = loaded.get(partition);
        if (state != null && state.ledger().note(record)) {
            state.settle();
        }
    }

    void unloaded(int partition) {
        loaded.remove(partition);
    }
}
