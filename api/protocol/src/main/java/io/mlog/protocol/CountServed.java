package io.mlog.protocol;

import io.mlog.model.Operation;
import java.util.List;

/**
 * Counts the partitions that the broker leads and can serve. The controller adds these counts up
 * for the progress of a restore.
 *
 * @hidden For mlog's own modules.
 */
public final class CountServed {
    private CountServed() {}

    /** The request; it has no fields. */
    @Sent(to = Destination.EACH_BROKER, impact = Impact.READ, by = Sender.BROKER)
    @Requires.Cluster(Operation.DESCRIBE)
    public record Request() implements RpcRequest<Response> {}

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
