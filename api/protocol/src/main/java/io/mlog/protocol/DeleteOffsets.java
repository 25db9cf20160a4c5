package io.mlog.protocol;

import io.mlog.model.Operation;
import java.util.List;

/**
 * Deletes a group's offsets in one topic. A consumer group must not be subscribed to the topic, and
 * a share group must have no members.
 */
public final class DeleteOffsets {
    private DeleteOffsets() {}

    /** The request. */
    @Sent(to = Destination.COORDINATOR, impact = Impact.IDEMPOTENT_CHANGE)
    @Requires.Group(Operation.DELETE)
    @Requires.Topic(Operation.READ)
    public record Request(String group, String topic) implements RpcRequest<Response> {}

    /**
     * The group no longer has offsets in the topic.
     *
     * @param before the deleted offsets
     */
    public record Response(@Default List<PartitionOffset> before) implements RpcResponse {
        public Response {
            before = List.copyOf(before);
        }
    }
}
