package io.mlog.services.replication;

import io.mlog.model.TopicIdPartition;

/**
 * A follower's fetch of one partition, called an ask. It waits at the leader until it is answered,
 * however many requests that takes, and shows that the follower has everything below its offset.
 *
 * @param partition the partition
 * @param leaderEpoch the leader epoch that the follower knows
 * @param fetchOffset first offset that the follower does not have
 * @param lastFetchedEpoch leader epoch of its last record, -1 when it has none
 * @param logStartOffset the log start offset that is durable on its disk
 * @param maxBytes most bytes of records, but at least one whole batch
 */
public record ReplicaFetchPartition(
        TopicIdPartition partition,
        int leaderEpoch,
        long fetchOffset,
        int lastFetchedEpoch,
        long logStartOffset,
        int maxBytes) {}
