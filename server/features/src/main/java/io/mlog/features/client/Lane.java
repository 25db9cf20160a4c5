package io.mlog.features.client;

/**
 * A class of requests to other brokers. Lanes share no connection and no limit, so the requests of
 * one lane never wait for those of another. A feature declares its lanes as constants.
 *
 * @param name the label in metrics; unique
 * @param threadName lanes with the same thread name share one event loop
 * @param maxResponseBytes a longer response fails its request. The partially received responses of
 *     the lane together take at most twice this memory.
 * @param maxPending for each broker; further requests fail
 * @param idleMs a connection closes after this time without a request
 * @param idempotent whether the client may send a request again
 */
public record Lane(
        String name,
        Protocol protocol,
        String threadName,
        int maxResponseBytes,
        int maxPending,
        long idleMs,
        boolean idempotent) {
    /** Idempotent JSON requests with small responses. */
    public static final Lane QUERIES = json("queries", 1 << 20).withRetries();

    /** A connection cannot change its protocol. */
    public enum Protocol {
        JSON,
        KAFKA
    }

    /** A lane for the JSON RPC. */
    public static Lane json(String name, int maxResponseBytes) {
        return new Lane(
                name, Protocol.JSON, "mlog-peer-call", maxResponseBytes, 256, 30_000, false);
    }

    /** A lane for the Kafka protocol. */
    public static Lane kafka(String name, String threadName, int maxResponseBytes) {
        return new Lane(name, Protocol.KAFKA, threadName, maxResponseBytes, 10_000, 300_000, false);
    }

    /** This lane, for requests that are idempotent. */
    public Lane withRetries() {
        return new Lane(name, protocol, threadName, maxResponseBytes, maxPending, idleMs, true);
    }
}
