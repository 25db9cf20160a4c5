package io.mlog.protocol;

import io.mlog.model.Operation;
import io.mlog.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** Creates a topic, and responds when the topic accepts records. */
public final class CreateTopic {
    private CreateTopic() {}

    /**
     * The request.
     *
     * @param topic 1 to 249 of the characters {@code a-z A-Z 0-9 . _ -}
     * @param replicaCount the replication factor; if empty, the number of brokers, up to the
     *     setting {@code default-replication-factor}
     * @param partitions if empty, the setting {@code default-partitions}
     * @param configs the topic configs by name
     */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.CHANGE)
    @Requires.ClusterOrTopic(Operation.CREATE)
    public record Request(
            String topic,
            @RejectNull @Between(min = 1) OptionalInt replicaCount,
            @RejectNull @Between(min = 1) OptionalInt partitions,
            @Default Map<String, String> configs)
            implements RpcRequest<Response> {
        public Request {
            configs = Map.copyOf(configs);
        }
    }

    /**
     * The topic; it accepts records now.
     *
     * @param topicId the topic ID
     */
    public record Response(String topic, TopicId topicId, List<Placement> partitions)
            implements RpcResponse {
        public Response {
            partitions = List.copyOf(partitions);
        }
    }

    /**
     * The replica assignment of a partition.
     *
     * @param leader the leader's node ID; empty if there is no leader
     * @param replicas the node IDs of the replicas, preferred leader first
     */
    public record Placement(
            @Default int partition, @NullIfEmpty Optional<String> leader, List<String> replicas) {
        public Placement {
            replicas = List.copyOf(replicas);
        }
    }
}
