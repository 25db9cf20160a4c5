package io.mlog.protocol;

import io.mlog.model.Operation;
import java.util.List;
import java.util.Optional;

/**
 * Brings the backup in the remote store up to date. Repeat the request on the controller every
 * second until {@code done} is true.
 *
 * <p>The backup then has what was acknowledged before the first request, except in the topics of
 * {@code notCovered}, which have opted out or paused their uploads. If any other topic is not
 * backed up, the last request fails with POLICY_VIOLATION.
 */
public final class BackUpCluster {
    private BackUpCluster() {}

    /**
     * The request.
     *
     * @param run from the previous response; 0 or an unknown value starts a new run
     * @param allTopics whether to back up, from now on, every topic that does not opt out
     */
    @Sent(to = Destination.CONTROLLER, impact = Impact.IDEMPOTENT_CHANGE)
    @Requires.Cluster(Operation.ALTER)
    public record Request(@OmitDefault long run, @OmitDefault boolean allTopics)
            implements RpcRequest<Response> {}

    /**
     * The progress.
     *
     * @param done whether the records and the metadata can be restored
     * @param completed the number of partitions whose records are uploaded
     * @param waitingFor what the run needs next; empty when it is done
     * @param notCovered the topics whose new records are not uploaded; only when the run is done
     */
    public record Response(
            long run,
            boolean done,
            int partitions,
            int completed,
            Optional<String> waitingFor,
            @OmitDefault List<String> notCovered)
            implements RpcResponse {
        public Response {
            notCovered = List.copyOf(notCovered);
        }
    }
}
