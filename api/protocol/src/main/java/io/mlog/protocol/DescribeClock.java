package io.mlog.protocol;

/**
 * Returns the time on the broker's system clock. Brokers compare their clocks before they delete
 * data by its age.
 *
 * <p>Internal: not part of the Java API.
 */
public final class DescribeClock {
    private DescribeClock() {}

    /** The request; it has no fields. */
    public record Request() implements RpcRequest<Response> {
        @Override
        public Class<Response> responseType() {
            return Response.class;
        }
    }

    /**
     * The reading.
     *
     * @param timeMs in ms since the epoch
     * @param trustedMs the time that the broker trusts, which ignores a recent stop or jump; -1
     *     while a broker with a new data directory has not learned it from its peers
     */
    public record Response(int brokerId, long timeMs, @OmitDefault long trustedMs)
            implements RpcResponse {}
}
