package io.mlog.core.replication;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * The last time at which a follower's fetch session showed that the follower is alive. It renews
 * all {@link IdleFetch}es of that session at once. Any thread.
 */
public final class FetchHeartbeat {
    private final AtomicInteger idleFetches = new AtomicInteger();
    private volatile long renewedMs;

    public FetchHeartbeat(long nowMs) {
        this.renewedMs = nowMs;
    }

    public void renew(long nowMs) {
        renewedMs = nowMs;
    }

    public long renewedMs() {
        return renewedMs;
    }

    /**
     * Whether the last renewal is recent. After a step of the clock in either direction, it is not.
     */
    public boolean isWithin(long maxAgeMs, long nowMs) {
        return Math.abs(nowMs - renewedMs) < maxAgeMs;
    }

    /** The number of idle fetches that have not ended. */
    public int idleFetches() {
        return idleFetches.get();
    }

    void countIdleFetches(int change) {
        idleFetches.addAndGet(change);
    }
}
