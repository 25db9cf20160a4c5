package io.mlog.protocol;

import io.mlog.model.Operation;

/**
 * Reports that the sender's disk is slow, and returns whether the receiver's disk is healthy. Only
 * brokers send this request.
 *
 * <p>Internal: not part of the Java API.
 *
 * @hidden For mlog's own modules.
 */
public final class ReportSlowDisk {
    private ReportSlowDisk() {}

    /**
     * The request.
     *
     * @param brokerId the sender
     * @param avoid whether the receiver keeps the sender out of its ISRs for the next 10 seconds,
     *     as far as {@code min.insync.replicas} allows
     */
    @Sent(to = Destination.EACH_BROKER, impact = Impact.IDEMPOTENT_CHANGE, by = Sender.BROKER)
    @Requires.Cluster(Operation.ALTER)
    public record Request(int brokerId, @OmitDefault boolean avoid)
            implements RpcRequest<Response> {}

    /**
     * The state of the receiver's disk.
     *
     * @param healthy whether the disk has space, and nearly all its recent writes were quick
     */
    public record Response(boolean healthy) implements RpcResponse {}
}
