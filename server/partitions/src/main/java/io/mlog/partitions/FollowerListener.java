package io.mlog.partitions;

/** Called when a follower may have a new position to fetch; implemented by its fetchers. */
public interface FollowerListener {
    /**
     * {@link FetchTarget#position} may have changed by itself: the replica became a follower, or
     * got another leader or epoch, or its last records are durable enough now. Called with no lock
     * held, on a thread that must not be blocked; maybe more often than needed.
     */
    void fetchable(FetchTarget partition);

    /**
     * Runs a truncation, which waits for several fsyncs, on a thread that does not fetch. It may be
     * dropped when the broker stops. Called with no lock held.
     */
    default void truncate(Runnable truncation) {
        truncation.run();
    }
}
