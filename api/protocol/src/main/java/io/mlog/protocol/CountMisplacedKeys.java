package io.mlog.protocol;

import io.mlog.model.Operation;
import java.util.List;

/**
 * Counts the records whose key belongs into another partition. A broker sends it to the leaders of
 * a topic before it serves the first {@link LookUpKey} without a partition.
 *
 * @hidden For mlog's own modules.
 */
public final class CountMisplacedKeys {
    private CountMisplacedKeys() {}

    /** The request. It fails while the broker does not know the count of a partition. */
    @Sent(to = Destination.EACH_BROKER, impact = Impact.READ, by = Sender.BROKER)
    @Requires.Cluster(Operation.CLUSTER_ACTION)
    public record Request(String topic) implements RpcRequest<Response> {}

    /** The counts of the topic's partitions that the broker leads. */
    public record Response(List<Count> partitions) implements RpcResponse {
        public Response {
            partitions = List.copyOf(partitions);
        }
    }

    /** The misplaced records of a partition. */
    public record Count(int partition, long records) {}
}
