package io.mlog.core.producer;

/**
 * What a broker knows about the time of a producer's last batch. The log does not store when a
 * batch was appended, so a batch that is replayed or copied late gets the current time and looks
 * active.
 */
public enum Arrival {
    /** The broker was the leader or an in-sync follower, so the time is accurate. */
    LIVE,
    /** The batch was replayed or copied late, and may be of any age. */
    REPLAYED,
    /** The same, and its timestamp, which the client chose, is older than the retry window. */
    REPLAYED_OLD
}
