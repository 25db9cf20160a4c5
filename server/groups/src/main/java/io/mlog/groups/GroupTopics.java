package io.mlog.groups;

import io.mlog.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The cluster's topics as coordinators see them, for subscriptions and assignments.
 *
 * @param topics by name
 * @param version rises with every change
 * @param linked whether the cluster has a link, so that members may arrive from another cluster
 * @param kept the IDs of the deleted topics that can be undeleted; immutable, and not copied
 */
public record GroupTopics(
        long version, Map<String, Topic> topics, boolean linked, Set<TopicId> kept) {
    public GroupTopics(long version, Map<String, Topic> topics) {
        this(version, topics, false, Set.of());
    }

    public GroupTopics {
        topics = Map.copyOf(topics);
    }

    /**
     * One topic.
     *
     * @param racks of each partition's replicas, by partition; the list's size is the number of
     *     partitions
     */
    public record Topic(TopicId id, List<Set<String>> racks) {
        public Topic {
            racks = List.copyOf(racks);
        }
    }
}
