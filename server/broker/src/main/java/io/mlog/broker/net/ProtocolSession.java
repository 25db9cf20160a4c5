package io.mlog.broker.net;

import java.nio.ByteBuffer;

/**
 * The requests and replies of one framed connection, in one protocol. Owner: the connection's event
 * loop.
 */
interface ProtocolSession {
    /** Whether one more request may be taken now; becomes true again only with {@code resume}. */
    boolean takesMore();

    /**
     * Takes a request; the payload may be used only during the call.
     *
     * @return false if it must wait, for memory or for a leader change: offer it again later
     */
    boolean request(ByteBuffer payload);

    /**
     * Refuses a request that is too long, as far as the protocol can.
     *
     * @param beginning the first bytes of the payload, to be used only during the call
     * @param why for people
     */
    void reject(ByteBuffer beginning, String why);

    /** Writes the replies that have become ready since the last call; does not flush. */
    void writeReady();

    /** Whether the peer waits: for an answer, or for this broker to begin to serve. */
    boolean isWaiting();

    /** The connection is gone: waiting requests are given up, replies dropped. */
    void closed();
}
