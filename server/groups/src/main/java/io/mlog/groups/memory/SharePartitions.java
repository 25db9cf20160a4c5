package io.mlog.groups.memory;

import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.generated.ShareGroupStatePartitionMetadataValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupStatePartitionMetadataValue.TopicPartitionsInfo;

/**
 * The partitions in which a share group has state at the state coordinators, or is about to have
 * it, according to one record of the group. Immutable.
 */
public final class SharePartitions {
    /** For a group without such a record. */
    public static final SharePartitions NONE =
            new SharePartitions("", new ShareGroupStatePartitionMetadataValue());

    private final Map<Uuid, Topic> topics = new HashMap<>();
    private final boolean initializing;
    private final int count;
    private final long bytes;

    /** A topic whose state is being deleted has no partitions. */
    private record Topic(String name, BitSet all, BitSet initialized) {}

    SharePartitions(String group, ShareGroupStatePartitionMetadataValue value) {
        value.initializedTopics().forEach(topic -> add(topic, true));
        value.initializingTopics().forEach(topic -> add(topic, false));
        value.deletingTopics().forEach(topic -> topic(topic.topicId(), topic.topicName()));
        initializing =
                topics.values().stream().anyMatch(topic -> !topic.all.equals(topic.initialized));
        count = topics.values().stream().mapToInt(topic -> topic.all.cardinality()).sum();
        bytes =
                count * HeapCosts.sharePartition(group)
                        + HeapCosts.names(topics.values().stream().map(Topic::name));
    }

    private void add(TopicPartitionsInfo listed, boolean initialized) {
        Topic topic = topic(listed.topicId(), listed.topicName());
        for (int partition : listed.partitions()) {
            topic.all.set(partition);
            if (initialized) {
                topic.initialized.set(partition);
            }
        }
    }

    private Topic topic(Uuid id, String name) {
        return topics.computeIfAbsent(id, _ -> new Topic(name, new BitSet(), new BitSet()));
    }

    /** All topics in the record. Some of them may have been deleted. */
    public Set<Uuid> topicIds() {
        return Collections.unmodifiableSet(topics.keySet());
    }

    /** The names of those topics. */
    public Map<Uuid, String> topics() {
        Map<Uuid, String> names = new HashMap<>();
        topics.forEach((id, topic) -> names.put(id, topic.name));
        return names;
    }

    /** Whether the partition's state is initialized, or its initialization has begun. */
    public boolean has(Uuid topicId, int partition) {
        Topic topic = topics.get(topicId);
        return topic != null && partition >= 0 && topic.all.get(partition);
    }

    /** The partitions of the topic that members can be assigned. */
    public IntStream initialized(Uuid topicId) {
        Topic topic = topics.get(topicId);
        return topic == null ? IntStream.empty() : topic.initialized.stream();
    }

    /** Whether the coordinator waits for the state of any partition. */
    public boolean isInitializing() {
        return initializing;
    }

    /** The number of partitions. */
    public int count() {
        return count;
    }

    long bytes() {
        return bytes;
    }
}
