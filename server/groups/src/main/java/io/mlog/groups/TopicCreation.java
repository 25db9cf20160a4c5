package io.mlog.groups;

import io.mlog.services.groups.GroupCaller;
import io.mlog.services.topics.NewTopic;
import java.util.concurrent.CompletableFuture;

/** Creates the topics that Kafka Streams applications keep for themselves. */
@FunctionalInterface
public interface TopicCreation {
    /**
     * Creates the topic under the rules for that client, as if it had asked itself. Any thread;
     * does not block; the future fails with {@link io.mlog.model.MlogException}.
     */
    CompletableFuture<?> create(GroupCaller client, NewTopic topic);
}
