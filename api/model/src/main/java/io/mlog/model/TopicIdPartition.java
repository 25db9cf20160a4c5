package io.mlog.model;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A partition identified by topic ID. Unlike a {@link TopicPartition}, it never refers to a later
 * topic with the same name.
 *
 * @param topicId the topic ID
 * @param partition the partition number
 * @hidden For mlog's own modules.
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
