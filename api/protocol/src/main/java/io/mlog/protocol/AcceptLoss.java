package io.mlog.protocol;

import io.mlog.model.Operation;

/**
 * Accepts that a share group has lost records. A broker acts on the metadata and on the partitions
 * that it leads, so clients send the request to every broker.
 */
public final class AcceptLoss {
    private AcceptLoss() {}

    /**
     * The request.
     *
     * @param unreadable true to reject the records of the finding UNREADABLE_RECORDS if their next
     *     read fails too; false to end the finding DELETED_BEFORE_DELIVERY
     */
    @Sent(to = Destination.EACH_BROKER, impact = Impact.IDEMPOTENT_CHANGE)
    @Requires.Group(Operation.DELETE)
    public record Request(String group, @OmitDefault boolean unreadable)
            implements RpcRequest<Response> {}

    /**
     * The response.
     *
     * @param found whether this broker had such a finding
     */
    public record Response(boolean found) implements RpcResponse {}
}
