package io.mlog.protocol;

import io.mlog.model.Operation;
import java.util.List;

/**
 * Deletes a link, and never changes its source. Send it to the controller. With {@code dryRun}, it
 * only reports the {@code changes}.
 */
public final class DeleteLink {
    private DeleteLink() {}

    /**
     * The request.
     *
     * @param deleteTopics whether to delete the local topics that still follow the source.
     *     Otherwise such topics fail the request.
     */
    @Sent(to = Destination.CONTROLLER, impact = Impact.IDEMPOTENT_CHANGE)
    @Requires.Cluster(Operation.ALTER)
    public record Request(
            String name, @OmitDefault boolean deleteTopics, @OmitDefault boolean dryRun)
            implements RpcRequest<Response> {}

    /** The changes and their consequences as sentences; none if the link does not exist. */
    public record Response(@OmitDefault List<String> changes) implements RpcResponse {
        public Response {
            changes = List.copyOf(changes);
        }
    }
}
