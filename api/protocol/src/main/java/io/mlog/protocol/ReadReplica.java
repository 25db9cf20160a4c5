package io.mlog.protocol;

import io.mlog.model.Operation;
import io.mlog.model.TopicId;

/**
 * Returns intact batches of this broker's replica, whatever its role. Brokers send it to each other
 * to repair a corrupt log.
 *
 * <p>Internal: not part of the Java API.
 *
 * @hidden For mlog's own modules.
 */
public final class ReadReplica {
    private ReadReplica() {}

    /**
     * The request.
     *
     * @param currentLeaderEpoch the partition's leader epoch on the requesting broker
     * @param batchEpoch the leader epoch of the wanted batch
     * @param saved whether to read the saved files instead of the log
     */
    @Sent(to = Destination.EACH_BROKER, impact = Impact.READ, by = Sender.BROKER)
    @Requires.Cluster(Operation.CLUSTER_ACTION)
    public record Request(
            TopicId topicId,
            int partition,
            int currentLeaderEpoch,
            long offset,
            int batchEpoch,
            @OmitDefault boolean saved)
            implements RpcRequest<Response> {}

    /**
     * The response.
     *
     * @param batches about a megabyte from the batch with the offset on, or from the next intact
     *     one; empty if there is none
     */
    public record Response(Bytes batches) implements RpcResponse {}
}
