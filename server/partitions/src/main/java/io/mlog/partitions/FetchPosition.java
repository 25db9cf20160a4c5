package io.mlog.partitions;

/**
 * A follower's request to its leader for one partition.
 *
 * @param leaderId broker id of the leader
 * @param leaderEpoch of the leadership that the follower knows
 * @param fetchOffset first offset that the follower does not have; everything below is in its log,
 *     and durable if the topic requires it
 * @param lastFetchedEpoch leader epoch of its last record, -1 when it has none
 * @param logStartOffset the log start offset that is durable on its disk
 */
public record FetchPosition(
        int leaderId,
        int leaderEpoch,
        long fetchOffset,
        int lastFetchedEpoch,
        long logStartOffset) {}
