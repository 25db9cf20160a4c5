package io.mlog.protocol;

/** Who sends a request. Only {@link Requires its permissions} restrict who is served. */
public enum Sender {
    /** Clients. The JSON RPC reference describes the request. */
    CLIENT,
    /**
     * Clients, and also the pages of the console. A page can set every field, so do not mark a
     * request of which the console should offer only a part.
     */
    CONSOLE,
    /** Only brokers. The request is not part of the documented interface. */
    BROKER
}
