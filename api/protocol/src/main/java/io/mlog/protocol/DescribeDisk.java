package io.mlog.protocol;

import io.mlog.model.Operation;
import java.util.List;

/**
 * Returns the broker's disk usage, which the balancer needs for its plan.
 *
 * @hidden For mlog's own modules.
 */
public final class DescribeDisk {
    /** The maximum number of replicas in a response. */
    public static final int MAX_REPLICAS = 10_000;

    private DescribeDisk() {}

    /**
     * The request.
     *
     * @param replicas whether to list the sizes of replicas
     */
    @Sent(to = Destination.EACH_BROKER, impact = Impact.READ, by = Sender.BROKER)
    @Requires.Cluster(Operation.DESCRIBE)
    public record Request(@OmitDefault boolean replicas) implements RpcRequest<Response> {}

    /**
     * The disk that holds the data directory.
     *
     * @param totalBytes its size, without the blocks that are reserved for root
     * @param usedBytes including files of other programs
     * @param replicaRoom how many more replicas fit into the broker's memory budget
     * @param replicas the replicas that are not empty, up to {@link #MAX_REPLICAS}: those of
     *     reassignments in progress, then the largest
     */
    public record Response(
            long totalBytes, long usedBytes, int replicaRoom, @Default List<Replica> replicas)
            implements RpcResponse {
        public Response {
            replicas = List.copyOf(replicas);
        }
    }

    /**
     * The size of one replica's log.
     *
     * @param uploadedBytes the part of it that is in the remote store, and that a new replica does
     *     not copy
     */
    public record Replica(
            String topicId, int partition, long bytes, @OmitDefault long uploadedBytes) {}
}
