package io.mlog.services.records;

/** A fetch that may still be waiting for records. */
public interface WaitingFetch {
    /** Nothing to cancel: the answer was delivered, or does not wait for records. */
    WaitingFetch NOT_WAITING = () -> {};

    /**
     * Cancels the fetch: the answer will not be delivered unless it already was. Any thread;
     * idempotent.
     */
    void cancel();
}
