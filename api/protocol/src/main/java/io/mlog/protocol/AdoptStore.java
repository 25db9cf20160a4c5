package io.mlog.protocol;

import io.mlog.model.Operation;
import java.util.List;

/**
 * Makes the controller's remote store the cluster's store, and discards the backups that another
 * copy of the cluster has written there. Send it to the controller. With {@code dryRun}, it only
 * reports the {@code losses}.
 */
public final class AdoptStore {
    private AdoptStore() {}

    /** The request. With {@code dryRun}, nothing is changed. */
    @Sent(to = Destination.CONTROLLER, impact = Impact.IDEMPOTENT_CHANGE)
    @Requires.Cluster(Operation.ALTER)
    public record Request(@OmitDefault boolean dryRun) implements RpcRequest<Response> {}

    /** What the adoption gives up, as sentences for the operator. */
    public record Response(@OmitDefault List<String> losses) implements RpcResponse {
        public Response {
            losses = List.copyOf(losses);
        }
    }
}
