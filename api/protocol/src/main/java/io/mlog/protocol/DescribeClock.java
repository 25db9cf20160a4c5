package io.mlog.protocol;

/**
 * Returns the time on the broker's system clock. Brokers compare their clocks before they delete
 * data by its age.
 *
 * <p>Internal: not part of the Java API.
 *
 * @hidden For mlog's own modules.
 */
public final class DescribeClock {
    private DescribeClock() {}

    /** The request; it has no fields. */
    @Sent(to = Destination.EACH_BROKER, impact = Impact.READ, by = Sender.BROKER)
    @Requires.Nothing("The time is no secret, and a denial would delay other brokers' deletions.")
    public record Request() implements RpcRequest<Response> {}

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
