package io.mlog.protocol;

import io.mlog.model.Operation;
import java.util.List;

/**
 * Checks all replicas of this broker for corruption, and returns the progress of that check.
 *
 * <p>Internal: not part of the Java API.
 */
public final class ScrubReplicas {
    private ScrubReplicas() {}

    /**
     * The request.
     *
     * @param start whether to begin a check, unless one is running
     */
    @Sent(to = Destination.EACH_BROKER, impact = Impact.IDEMPOTENT_CHANGE)
    @Requires.Cluster(Operation.ALTER)
    public record Request(@OmitDefault boolean start) implements RpcRequest<Response> {}

    /**
     * The state of the last check.
     *
     * @param state none, running or done
     * @param repaired the number of replicas that were repaired since it began
     * @param problems the replicas that are still corrupt or could not be checked, at most 100
     * @param remoteBytes what the partitions that this broker leads have in the remote store, which
     *     the check does not read
     */
    public record Response(
            String state,
            long checkedBytes,
            long totalBytes,
            int repaired,
            List<String> problems,
            long remoteBytes)
            implements RpcResponse {
        public Response {
            problems = List.copyOf(problems);
        }
    }
}
