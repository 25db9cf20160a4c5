package io.mlog.services.topics;

import io.mlog.model.InternalTopic;
import java.util.List;
import java.util.Map;

/**
 * A topic to be created.
 *
 * @param partitions how many; -1 for the broker's default
 * @param replicas copies of each, the leader's included; -1 for the default
 * @param assignments explicit broker ids by partition, empty to let the cluster place them
 * @param configs by name, see {@link io.mlog.core.metadata.image.TopicConfigs}
 */
public record NewTopic(
        String name,
        int partitions,
        int replicas,
        List<List<Integer>> assignments,
        Map<String, String> configs) {
    /** An internal topic with its default name. */
    public static NewTopic internal(InternalTopic topic, int replicas) {
        return internal(topic, topic.defaultName(), replicas);
    }

    /** An internal topic with a configured name. */
    public static NewTopic internal(InternalTopic topic, String name, int replicas) {
        return new NewTopic(name, topic.partitions(), replicas, List.of(), topic.configs());
    }

    /** A topic with the defaults of the cluster. */
    public static NewTopic withDefaults(String name) {
        return new NewTopic(name, -1, -1, List.of(), Map.of());
    }
}
