package io.mlog.protocol;

import java.util.List;

/**
 * Counts the partitions that the broker leads and can serve. The controller adds these counts up
 * for the progress of a restore.
 */
public final class CountServed {
    private CountServed() {}

    /** The request; it has no fields. */
    public record Request() implements RpcRequest<Response> {
        @Override
        public Class<Response> responseType() {
            return Response.class;
        }
    }

    /**
     * The count.
     *
     * @param problems why some replicas cannot be rebuilt from the remote store
     */
    public record Response(int partitions, @Default List<String> problems) implements RpcResponse {
        public Response {
            problems = List.copyOf(problems);
        }
    }
}
