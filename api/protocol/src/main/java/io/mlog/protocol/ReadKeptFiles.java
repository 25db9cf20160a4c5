package io.mlog.protocol;

import io.mlog.model.Operation;
import io.mlog.model.TopicId;

/**
 * Returns batches that this broker has kept after a shortened retention. Brokers send it to each
 * other to join their ranges for an undeletion.
 *
 * <p>Internal: not part of the Java API.
 *
 * @hidden For mlog's own modules.
 */
public final class ReadKeptFiles {
    private ReadKeptFiles() {}

    /**
     * The request.
     *
     * @param topicId the ID of the retention entry
     * @param position 0, or the {@code nextPosition} of the response that ended at the offset
     */
    @Sent(to = Destination.EACH_BROKER, impact = Impact.READ, by = Sender.BROKER)
    @Requires.Cluster(Operation.CLUSTER_ACTION)
    public record Request(TopicId topicId, int partition, long offset, int position)
            implements RpcRequest<Response> {}

    /**
     * The response.
     *
     * @param batches about a megabyte of one segment, from the batch with the offset on
     * @param nextPosition 0 at the end of the segment
     * @param newestMs the time from which the segment's age counts
     */
    public record Response(Bytes batches, int nextPosition, long newestMs) implements RpcResponse {}
}
