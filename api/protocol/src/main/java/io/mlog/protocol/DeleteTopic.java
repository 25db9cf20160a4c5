package io.mlog.protocol;

import io.mlog.model.Operation;
import io.mlog.model.TopicId;
import java.util.Optional;

/** Deletes a topic with all its records. UndeleteTopic can undo that for a limited time. */
public final class DeleteTopic {
    private DeleteTopic() {}

    /**
     * The request.
     *
     * @param topicId the ID of the intended topic. If the name now belongs to another topic, the
     *     request fails with UNKNOWN_TOPIC_ID.
     */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.CHANGE)
    @Requires.ClusterOrTopic(Operation.DELETE)
    public record Request(String topic, Optional<TopicId> topicId)
            implements RpcRequest<Response> {}

    /** The topic has been deleted. */
    public record Response(String topic) implements RpcResponse {}
}
