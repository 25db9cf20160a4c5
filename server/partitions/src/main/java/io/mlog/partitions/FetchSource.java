package io.mlog.partitions;

import io.mlog.core.replication.FetchHeartbeat;
import io.mlog.core.replication.IdleFetch;
import io.mlog.services.records.PartitionFetched;
import io.mlog.services.replication.ReplicaFetchPartition;
import io.mlog.services.replication.ReplicaIdentity;
import org.jspecify.annotations.Nullable;

/**
 * A partition that this broker leads, as the fetch sessions of its followers see it. Any thread.
 */
interface FetchSource {
    /**
     * Takes the position of a follower, from a new or a waiting request. Called with no lock held,
     * since it may answer waiting producers and consumers.
     *
     * @return why the request cannot be served, or where the logs diverge; null when it is valid
     */
    @Nullable PartitionFetched acknowledge(ReplicaIdentity who, ReplicaFetchPartition ask);

    /**
     * A way to renew the fetch that was just acknowledged without visiting the partition; null
     * unless the follower is in sync and has all records.
     */
    @Nullable IdleFetch idleFetch(ReplicaIdentity who, FetchHeartbeat heartbeat);

    /**
     * Reads for a follower, up to the log end; does not change the follower's known position.
     * Returns an error once the requested leadership has ended.
     */
    PartitionFetched readForReplica(
            ReplicaFetchPartition ask, int maxRecords, int maxBytes, boolean atLeastOneBatch);

    /**
     * Registers {@code watcher} to be called once when the log end passes {@code seenLogEnd}, the
     * high watermark passes {@code toldHighWatermark}, records at {@code seenLogStart} are deleted,
     * or the leadership ends.
     *
     * @return false when that has happened already; the watcher is then not registered
     */
    boolean watchForReplica(
            AdvanceListener watcher,
            int leaderEpoch,
            long seenLogStart,
            long seenLogEnd,
            long toldHighWatermark);

    /** Forgets a watcher. */
    void unwatchForReplica(AdvanceListener watcher);
}
