package io.mlog.protocol;

import io.mlog.model.Operation;
import java.util.List;

/**
 * Makes topics read-only, because another cluster takes over their writes. That cluster sends the
 * request to the controller. Open transactions can still end.
 */
public final class FenceTopics {
    private FenceTopics() {}

    /**
     * The request. Repeating it changes nothing.
     *
     * @param clusterId of the receiver; linked clusters have the same topic IDs
     * @param forCluster the ID of the cluster that takes over
     */
    @Sent(to = Destination.CONTROLLER, impact = Impact.IDEMPOTENT_CHANGE, by = Sender.BROKER)
    @Requires.Cluster(Operation.ALTER)
    public record Request(String clusterId, String forCluster, List<String> topicIds)
            implements RpcRequest<Response> {
        public Request {
            topicIds = List.copyOf(topicIds);
        }
    }

    /** Sent when the leaders of all partitions reject writes. */
    public record Response() implements RpcResponse {}
}
