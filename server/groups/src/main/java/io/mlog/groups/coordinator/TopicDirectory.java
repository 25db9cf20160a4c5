package io.mlog.groups.coordinator;

import io.mlog.groups.GroupTopics;
import io.mlog.model.TopicId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/** The cluster's topics by name and by id, as of one view. Immutable. */
final class TopicDirectory {
    private final long version;
    private final boolean linked;
    private final Map<String, GroupTopics.Topic> byName;
    private final Set<TopicId> kept;
    private final Map<Uuid, String> names = new HashMap<>();

    TopicDirectory(GroupTopics topics) {
        version = topics.version();
        linked = topics.linked();
        kept = topics.kept();
        byName = topics.topics();
        byName.forEach((name, topic) -> names.put(uuid(topic.id()), name));
    }

    long version() {
        return version;
    }

    boolean isLinked() {
        return linked;
    }

    Optional<String> name(Uuid id) {
        return Optional.ofNullable(names.get(id));
    }

    /** Whether the topic exists or can be undeleted; only then can it have share state. */
    boolean existsOrIsKept(Uuid id) {
        return names.containsKey(id)
                || kept.contains(
                        new TopicId(id.getMostSignificantBits(), id.getLeastSignificantBits()));
    }

    boolean has(String topic) {
        return byName.containsKey(topic);
    }

    /** The topic's id; zero for an unknown one. */
    Uuid id(String topic) {
        GroupTopics.Topic known = byName.get(topic);
        return known == null ? Uuid.ZERO_UUID : uuid(known.id());
    }

    boolean has(String topic, int partition) {
        GroupTopics.Topic known = byName.get(topic);
        return known != null && partition >= 0 && partition < known.racks().size();
    }

    /** The number of partitions; 0 for an unknown topic. */
    int partitions(String topic) {
        GroupTopics.Topic known = byName.get(topic);
        return known == null ? 0 : known.racks().size();
    }

    Set<String> names() {
        return byName.keySet();
    }

    private static Uuid uuid(TopicId id) {
        return new Uuid(id.mostSignificantBits(), id.leastSignificantBits());
    }
}
