package io.mlog.protocol;

import io.mlog.model.Operation;
import java.util.List;

/**
 * Truncates the stopped partitions of a link, and copies them again. Each replica first saves the
 * records that the source may lack. Send it to the controller. With {@code dryRun}, it only reports
 * the {@code changes}.
 */
public final class RecopyLink {
    private RecopyLink() {}

    /**
     * The request.
     *
     * @param topics regular expressions for whole topic names; empty for all topics
     */
    @Sent(to = Destination.CONTROLLER, impact = Impact.IDEMPOTENT_CHANGE)
    @Requires.Cluster(Operation.ALTER)
    public record Request(
            String name, @OmitDefault List<String> topics, @OmitDefault boolean dryRun)
            implements RpcRequest<Response> {
        public Request {
            topics = List.copyOf(topics);
        }
    }

    /** One sentence for each partition; none if no partition is stopped. */
    public record Response(@OmitDefault List<String> changes) implements RpcResponse {
        public Response {
            changes = List.copyOf(changes);
        }
    }
}
