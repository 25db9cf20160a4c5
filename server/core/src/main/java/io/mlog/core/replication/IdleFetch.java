package io.mlog.core.replication;

import java.util.concurrent.atomic.AtomicLong;

/**
 * A pending fetch of an in-sync follower that has all records. Until it ends, the heartbeat of the
 * follower's session renews it, so the session need not visit the partition. {@link LeaderState}
 * reads that time before it decides anything. Any thread.
 */
public final class IdleFetch {
    private static final long PENDING = Long.MIN_VALUE;

    private final FetchHeartbeat heartbeat;
    private final Runnable ended;

    /** The last renewal before the end. */
    private final AtomicLong lastRenewedMs = new AtomicLong(PENDING);

    IdleFetch(FetchHeartbeat heartbeat, Runnable ended) {
        this.heartbeat = heartbeat;
        this.ended = ended;
        heartbeat.countIdleFetches(1);
    }

    /** Whether the fetch must be reported with {@link LeaderState#fetched} from now on. */
    public boolean hasEnded() {
        return lastRenewedMs.get() != PENDING;
    }

    /**
     * Ends the renewals. The session calls this when the log grows, the leadership ends or the
     * fetch is replaced. Idempotent.
     */
    public void end() {
        if (lastRenewedMs.compareAndSet(PENDING, heartbeat.renewedMs())) {
            heartbeat.countIdleFetches(-1);
            ended.run();
        }
    }

    FetchHeartbeat heartbeat() {
        return heartbeat;
    }

    long renewedMs() {
        // Read first: a renewal after the end must not count.
        long latestMs = heartbeat.renewedMs();
        long lastMs = lastRenewedMs.get();
        return lastMs == PENDING ? latestMs : lastMs;
    }
}
