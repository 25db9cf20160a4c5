package io.mlog.protocol;

import io.mlog.model.Operation;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Makes topics writable that another cluster has fenced for a cutover. Send it to the controller.
 * With {@code forCluster}, it removes only the fences of the cluster with that ID.
 */
public final class UnfenceTopics {
    private UnfenceTopics() {}

    /**
     * The request. Repeating it changes nothing.
     *
     * @param topics names; empty for all fenced topics
     */
    @Sent(to = Destination.CONTROLLER, impact = Impact.IDEMPOTENT_CHANGE)
    @Requires.Cluster(Operation.ALTER)
    public record Request(
            @OmitDefault List<String> topics,
            Optional<String> forCluster,
            @OmitDefault boolean dryRun)
            implements RpcRequest<Response> {
        public Request {
            topics = List.copyOf(topics);
        }
    }

    /** By topic name, the ID of the cluster whose fence the request removes. */
    public record Response(Map<String, String> fences) implements RpcResponse {
        public Response {
            fences = Map.copyOf(fences);
        }
    }
}
