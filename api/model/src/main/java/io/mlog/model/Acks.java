package io.mlog.model;

/** The acknowledgement that a producer waits for. */
public enum Acks {
    /** The producer does not wait, and the broker sends no response. */
    NONE,
    /** The producer waits until the leader has appended the batch to its log. */
    LEADER,
    /**
     * The producer waits until the high watermark passes the batch. With {@code --flush=group}, the
     * batch is then on disk on every in-sync replica.
     */
    ALL
}
