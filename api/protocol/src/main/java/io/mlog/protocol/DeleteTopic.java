package io.mlog.protocol;

/** Deletes a topic with all its records. UndeleteTopic can undo that for a limited time. */
public final class DeleteTopic {
    private DeleteTopic() {}

    /** The request. */
    public record Request(String topic) implements RpcRequest<Response> {
        @Override
        public Class<Response> responseType() {
            return Response.class;
        }
    }

    /** The topic has been deleted. */
    public record Response(String topic) implements RpcResponse {}
}
