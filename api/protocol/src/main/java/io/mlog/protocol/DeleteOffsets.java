package io.mlog.protocol;

import java.util.List;

/**
 * Deletes a group's offsets in one topic. A consumer group must not be subscribed to the topic, and
 * a share group must have no members.
 */
public final class DeleteOffsets {
    private DeleteOffsets() {}

    /** The request. */
    public record Request(String group, String topic) implements RpcRequest<Response> {
        @Override
        public Class<Response> responseType() {
            return Response.class;
        }
    }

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
