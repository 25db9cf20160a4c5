package io.mlog.partitions;

/** Called when a follower may have a new position to fetch; implemented by its fetchers. */
public interface FollowerListener {
    /**
     * {@link FetchTarget#position} may have changed by itself: the replica became a follower, or
     * got another leader or epoch, or its last records are durable enough now. Called with no lock
     * held, on a thread that must not be blocked; maybe more often than needed.
     */
    void fetchable(FetchTarget partition);
}
