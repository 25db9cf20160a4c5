package io.mlog.protocol;

import io.mlog.model.Operation;
import io.mlog.model.TopicPartition;
import java.util.List;

/**
 * Waits until any of many partitions has records. The connection's session remembers the
 * partitions, so a request lists only additions.
 *
 * <p>A partition leaves the session when a response names it. A further request ends the wait of
 * the previous one. The error FETCH_SESSION_ID_NOT_FOUND means that the session has ended, as it
 * does when permissions change. POLICY_VIOLATION means that the broker has no memory for it.
 */
public final class AwaitRecords {
    private AwaitRecords() {}

    /**
     * The request.
     *
     * @param begin whether to begin an empty session, which replaces the connection's previous one
     * @param partitions the partitions to add, each with the next offset to read
     * @param maxWaitMs how long to wait, capped at {@code fetch-max-wait-ms}
     * @param allowFollower whether an in-sync follower may serve the partitions; applies with
     *     {@code begin}
     * @param uncommitted whether records of open transactions count; applies with {@code begin}
     */
    @Sent(to = Destination.EACH_BROKER, impact = Impact.READ)
    @Requires.Topic(value = Operation.READ, field = "partitions.topic")
    public record Request(
            @OmitDefault boolean begin,
            List<PartitionOffset> partitions,
            @Default @Between(max = Range.MAX_WAIT_MS) int maxWaitMs,
            @OmitDefault boolean allowFollower,
            @OmitDefault boolean uncommitted)
            implements RpcRequest<Response> {
        public Request {
            partitions = List.copyOf(partitions);
            Range.check("maxWaitMs", maxWaitMs, 0, Range.MAX_WAIT_MS);
        }
    }

    /**
     * The result.
     *
     * @param ready the partitions for which FetchBatch would advance or return an error
     */
    public record Response(List<TopicPartition> ready) implements RpcResponse {
        public Response {
            ready = List.copyOf(ready);
        }
    }
}
