package io.mlog.protocol;

import io.mlog.model.Operation;

/**
 * Permanently deletes the oldest records of a partition. The leader responds when every in-sync
 * replica has stored the new log start offset.
 *
 * <p>A topic with {@code cleanup.policy=compact} alone rejects the request with POLICY_VIOLATION.
 */
public final class DeleteRecords {
    private DeleteRecords() {}

    /**
     * The request.
     *
     * @param beforeOffset the first offset to keep, at most the high watermark
     */
    @Sent(to = Destination.LEADER, impact = Impact.IDEMPOTENT_CHANGE)
    @Requires.Topic(Operation.DELETE)
    public record Request(String topic, @Default int partition, @Between(min = 0) long beforeOffset)
            implements RpcRequest<Response> {
        public Request {
            Range.check("partition", partition, 0, Integer.MAX_VALUE);
            Range.check("beforeOffset", beforeOffset, 0, Long.MAX_VALUE);
        }
    }

    /**
     * The new start of the log.
     *
     * @param logStartOffset the first offset that can still be read
     */
    public record Response(@Between(min = 0) long logStartOffset) implements RpcResponse {}
}
