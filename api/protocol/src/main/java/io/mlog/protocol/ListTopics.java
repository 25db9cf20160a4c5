package io.mlog.protocol;

import io.mlog.model.TopicId;
import java.util.List;
import java.util.Optional;

/** Lists the topics. */
public final class ListTopics {
    private ListTopics() {}

    /** The request; it has no fields. */
    public record Request() implements RpcRequest<Response> {
        @Override
        public Class<Response> responseType() {
            return Response.class;
        }

        // The released signature has no throws clause.
        @Override
        public void writeFields(JsonWriter out) {}
    }

    /** Every topic, by name. */
    public record Response(List<Topic> topics) implements RpcResponse {
        public Response {
            topics = List.copyOf(topics);
        }
    }

    /**
     * A short description of a topic.
     *
     * @param topicId the topic ID
     * @param partitions number of partitions
     * @param replicas the replication factor
     * @param leaderNodeId the broker that leads partition 0, empty while there is none
     */
    public record Topic(
            String name,
            TopicId topicId,
            int partitions,
            int replicas,
            @NullIfEmpty Optional<String> leaderNodeId) {}
}
