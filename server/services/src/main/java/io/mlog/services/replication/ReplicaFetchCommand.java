package io.mlog.services.replication;

import java.util.List;

/**
 * One request of a follower to its leader: it brings new asks, one for each partition, and its
 * answer carries the results for any waiting ask.
 *
 * @param replica the follower
 * @param sessionId the session that the request belongs to, {@link #NO_SESSION} to begin one
 * @param sessionEpoch number of earlier requests of the session: 0 begins it; shows when a request
 *     was lost or overtaken
 * @param maxWaitMs how long the leader may keep the request without news
 * @param maxBytes most bytes of records in the answer, but at least one whole batch
 * @param asks the new asks, of partitions whose last ask is answered; may be empty
 */
public record ReplicaFetchCommand(
        ReplicaIdentity replica,
        int sessionId,
        int sessionEpoch,
        int maxWaitMs,
        int maxBytes,
        List<ReplicaFetchPartition> asks) {
    /**
     * Most unanswered requests of a session. The leader keeps one less waiting: when this many have
     * arrived it answers the oldest, so the follower can always send new asks.
     */
    public static final int MAX_OUTSTANDING = 8;

    /** In place of a session id: there is no session yet. */
    public static final int NO_SESSION = 0;

    /** The epoch of the request that begins a session. */
    public static final int FIRST_EPOCH = 0;

    /** The epoch of the next request of the session. */
    public static int epochAfter(int sessionEpoch) {
        return sessionEpoch == Integer.MAX_VALUE ? 1 : sessionEpoch + 1;
    }
}
