package io.mlog.broker.net;

import io.mlog.protocol.Frame;

/**
 * The bounds of every connection. What happens at each: too long a frame closes; a connection that
 * is idle, slow with its first request, or does not read closes; connections beyond the limit are
 * closed at once; too many requests or replies in flight stop the reading until some are answered.
 *
 * @param maxFrameBytes longest payload of a frame, 1 to 0x15ffffff
 * @param idleMs close after this time without a byte in either direction and without a waiting
 *     request, 1 or more
 * @param firstFrameMs close when the first whole request takes longer than this and not even 64 KiB
 *     of it have come, or when a request stops half-way for this time; 1 or more
 * @param unreadMs close a peer that has unread answers and reads nothing for this time, 1 or more
 * @param maxConnections most connections at a time, 1 or more
 * @param maxRequestsInFlight most unanswered requests of one connection, 1 or more
 * @param maxReplyBytes most bytes of replies waiting to be sent on one connection before reading
 *     from it stops, 1 or more
 */
public record ConnectionLimits(
        int maxFrameBytes,
        long idleMs,
        long firstFrameMs,
        long unreadMs,
        int maxConnections,
        int maxRequestsInFlight,
        int maxReplyBytes) {
    /** The limits of a broker without other settings. */
    public static final ConnectionLimits DEFAULT =
            new ConnectionLimits(
                    Frame.DEFAULT_MAX_BYTES, 600_000, 30_000, 30_000, 10_000, 128, 4 << 20);

    public ConnectionLimits {
        Frame.checkLimit(maxFrameBytes);
        positive("idleMs", idleMs);
        positive("firstFrameMs", firstFrameMs);
        positive("unreadMs", unreadMs);
        positive("maxConnections", maxConnections);
        positive("maxRequestsInFlight", maxRequestsInFlight);
        positive("maxReplyBytes", maxReplyBytes);
    }

    /** The same limits with another idle limit, which also bounds the wait for the first frame. */
    public ConnectionLimits withIdleMs(long newIdleMs) {
        return new ConnectionLimits(
                maxFrameBytes,
                newIdleMs,
                Math.min(firstFrameMs, newIdleMs),
                unreadMs,
                maxConnections,
                maxRequestsInFlight,
                maxReplyBytes);
    }

    /** The same limits with another longest frame. */
    public ConnectionLimits withMaxFrameBytes(int newMaxFrameBytes) {
        return new ConnectionLimits(
                newMaxFrameBytes,
                idleMs,
                firstFrameMs,
                unreadMs,
                maxConnections,
                maxRequestsInFlight,
                maxReplyBytes);
    }

    /** The same limits with another number of connections. */
    public ConnectionLimits withMaxConnections(int newMaxConnections) {
        return new ConnectionLimits(
                maxFrameBytes,
                idleMs,
                firstFrameMs,
                unreadMs,
                newMaxConnections,
                maxRequestsInFlight,
                maxReplyBytes);
    }

    /** The same limits with another time for peers that do not read. */
    public ConnectionLimits withUnreadMs(long newUnreadMs) {
        return new ConnectionLimits(
                maxFrameBytes,
                idleMs,
                firstFrameMs,
                newUnreadMs,
                maxConnections,
                maxRequestsInFlight,
                maxReplyBytes);
    }

    private static void positive(String name, long value) {
        if (value < 1) {
            throw new IllegalArgumentException(name + " is " + value + ", but must be at least 1");
        }
    }
}
