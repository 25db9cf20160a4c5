package io.mlog.core.replication;

/**
 * A pending fetch of an in-sync follower that has all records. Renewing it shows only that the
 * follower is alive, so the follower's session leaves the time here instead of taking the
 * partition's lock. {@link LeaderState} reads that time before it decides anything. Any thread.
 */
public final class IdleFetch {
    private volatile long renewedMs;
    private volatile boolean ended;

    IdleFetch(long nowMs) {
        this.renewedMs = nowMs;
    }

    /**
     * Renews the fetch. The session stops calling this when the log grows or the leadership ends.
     *
     * @return false if the fetch must be reported with {@link LeaderState#fetched} instead
     */
    public boolean renew(long nowMs) {
        renewedMs = nowMs;
        return !ended;
    }

    long renewedMs() {
        return renewedMs;
    }

    void end() {
        ended = true;
    }
}
