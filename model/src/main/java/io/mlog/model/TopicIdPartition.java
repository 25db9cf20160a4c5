package io.mlog.model;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A partition of a topic by the topic's permanent identity: unlike {@link TopicPartition} it never
 * means a topic that was deleted and created again.
 *
 * @param topicId the topic
 * @param partition index within the topic
 */
public record TopicIdPartition(TopicId topicId, int partition) {
    @Override
    public String toString() {
        return topicId + "-" + partition;
    }

    // Written out for the same reason as TopicPartition's.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TopicIdPartition id
                && partition == id.partition
                && Objects.equals(topicId, id.topicId);
    }

    @Override
    public int hashCode() {
        return 31 * Objects.hashCode(topicId) + partition;
    }
}
