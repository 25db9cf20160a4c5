package io.mlog.protocol;

import io.mlog.model.Operation;

/** Deletes a topic with all its records. UndeleteTopic can undo that for a limited time. */
public final class DeleteTopic {
    private DeleteTopic() {}

    /** The request. */
    @Sent(to = Destination.ANY_BROKER, impact = Impact.CHANGE)
    @Requires.ClusterOrTopic(Operation.DELETE)
    public record Request(String topic) implements RpcRequest<Response> {}

    /** The topic has been deleted. */
    public record Response(String topic) implements RpcResponse {}
}
