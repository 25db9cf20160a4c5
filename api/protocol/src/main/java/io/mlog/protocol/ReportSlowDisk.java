package io.mlog.protocol;

/**
 * Reports that the sender's disk is slow, and returns whether the receiver's disk is healthy. Only
 * brokers send this request.
 *
 * <p>Internal: not part of the Java API.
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
    public record Request(int brokerId, @OmitDefault boolean avoid)
            implements RpcRequest<Response> {
        @Override
        public Class<Response> responseType() {
            return Response.class;
        }
    }

    /**
     * The state of the receiver's disk.
     *
     * @param healthy whether the disk has space, and nearly all its recent writes were quick
     */
    public record Response(boolean healthy) implements RpcResponse {}
}
