package io.mlog.protocol;

import io.mlog.model.AccessCheck;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** Changes a topic's configuration, its number of partitions, or both. */
public final class AlterTopic {
    private AlterTopic() {}

    /**
     * The request.
     *
     * @param partitions the new, higher partition count; empty to leave it unchanged
     * @param configs the new values by name; no value (null in JSON) restores the default
     */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.CHANGE)
    public record Request(
            String topic,
            @RejectNull @Between(min = 1) OptionalInt partitions,
            @Default Map<String, Optional<String>> configs)
            implements RpcRequest<Response> {
        public Request {
            configs = Map.copyOf(configs);
        }

        @Override
        public void authorize(AccessCheck access) {
            if (partitions.isPresent()) {
                access.require(Operation.ALTER, ResourceType.TOPIC, topic);
            }
            if (!configs.isEmpty()) {
                access.require(Operation.ALTER_CONFIGS, ResourceType.TOPIC, topic);
            }
        }
    }

    /**
     * The changed topic.
     *
     * @param partitions number of partitions
     * @param configs the values set for this topic
     */
    public record Response(String topic, int partitions, @Default Map<String, String> configs)
            implements RpcResponse {
        public Response {
            configs = Map.copyOf(configs);
        }
    }
}
