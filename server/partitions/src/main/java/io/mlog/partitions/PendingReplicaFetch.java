package io.mlog.partitions;

import io.mlog.core.replication.FetchHeartbeat;
import io.mlog.core.replication.IdleFetch;
import io.mlog.model.ErrorCode;
import io.mlog.model.TopicIdPartition;
import io.mlog.services.records.PartitionFetched;
import io.mlog.services.replication.ReplicaFetchPartition;
import io.mlog.services.replication.ReplicaFetched.Found;
import io.mlog.services.replication.ReplicaIdentity;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A follower's fetch of one partition, from its arrival to its response. Owned by the serial
 * executor of its session; other threads call only {@link #advanced}.
 */
final class PendingReplicaFetch implements AdvanceListener {
    /**
     * Passed as the sent high watermark, so that a new one does not wake the fetch. The follower
     * gets the next high watermark soon in any case.
     */
    private static final long IGNORE_HIGH_WATERMARK = Long.MAX_VALUE;

    private final ReplicaFetchPartition request;
    private final Consumer<PendingReplicaFetch> onWakeUp;
    private @Nullable FetchSource partition;

    /** The result, if it is known without a read. */
    private @Nullable Found knownResult;

    private long sentHighWatermark;
    private boolean ready;

    /** Null once the partition has changed. */
    private @Nullable IdleFetch idle;

    /**
     * Creates a fetch that has not been reported to the partition yet.
     *
     * @param sentHighWatermark the last high watermark sent to the follower; -1 if there was none
     * @param onWakeUp called, on any thread and with no lock held, when the partition has changed
     */
    PendingReplicaFetch(
            ReplicaFetchPartition request,
            long sentHighWatermark,
            Consumer<PendingReplicaFetch> onWakeUp) {
        this.request = request;
        this.sentHighWatermark = sentHighWatermark;
        this.onWakeUp = onWakeUp;
    }

    TopicIdPartition id() {
        return request.partition();
    }

    /**
     * Reports the follower's position to the partition, for the first time or again.
     *
     * @param hosted null when this broker does not have the partition
     */
    void acknowledge(@Nullable FetchSource hosted, ReplicaIdentity follower) {
        partition = hosted;
        if (hosted == null) {
            knownResult = Found.refused(id(), ErrorCode.UNKNOWN_TOPIC_ID);
            return;
        }
        PartitionFetched immediateResult = hosted.acknowledge(follower, request);
        knownResult = immediateResult == null ? null : Found.of(id(), immediateResult);
    }

    /** Makes the next renewals cheap if the fetch, which was just acknowledged, only waits. */
    void tryToIdle(ReplicaIdentity follower, FetchHeartbeat heartbeat) {
        if (partition != null && knownResult == null && !ready) {
            idle = partition.idleFetch(follower, heartbeat);
        }
    }

    /** Whether the session's heartbeat renews the fetch; otherwise it must be acknowledged. */
    boolean isIdle() {
        return idle != null && !idle.hasEnded();
    }

    /** Must be called before the fetch leaves a session that continues. */
    void endIdle() {
        if (idle != null) {
            idle.end();
            idle = null;
        }
    }

    /** Whether the result is known without a read. */
    boolean isKnown() {
        return knownResult != null;
    }

    /** Whether the follower has newer metadata than this broker has applied. */
    boolean isEarly() {
        return knownResult != null
                && (knownResult.error() == ErrorCode.UNKNOWN_TOPIC_ID
                        || knownResult.error() == ErrorCode.UNKNOWN_LEADER_EPOCH);
    }

    /** Reads the available records; the caller owns the slice. */
    Found read(int maxRecords, int maxBytes, boolean atLeastOneBatch) {
        Found result = knownResult;
        FetchSource hosted = partition;
        if (result != null || hosted == null) {
            return result == null ? Found.refused(id(), ErrorCode.UNKNOWN_TOPIC_ID) : result;
        }
        return Found.of(
                id(),
                hosted.readForReplica(
                        request,
                        maxRecords,
                        Math.min(maxBytes, request.maxBytes()),
                        atLeastOneBatch));
    }

    /** Whether the leader's log starts after the offset that the follower has reported. */
    boolean startsEarlierThan(Found found) {
        return found.logStartOffset() > logStartOffset();
    }

    private long logStartOffset() {
        return Math.max(0, request.logStartOffset());
    }

    /** Whether the high watermark is higher than the last one sent to the follower. */
    boolean hasNewHighWatermark(Found found) {
        return found.highWatermark() > sentHighWatermark;
    }

    /**
     * Records that this result is sent to the follower. Returns the high watermark that the
     * follower then knows.
     */
    long markSent(Found found) {
        sentHighWatermark = Math.max(sentHighWatermark, found.highWatermark());
        return sentHighWatermark;
    }

    /**
     * Registers the fetch to be woken by new records, by the end of the leadership and, unless an
     * update is already pending, by a new high watermark.
     *
     * @return false if one of these has already happened
     */
    boolean watch(boolean highWatermarkUpdatePending) {
        FetchSource hosted = partition;
        return hosted != null
                && hosted.watchForReplica(
                        this,
                        request.leaderEpoch(),
                        logStartOffset(),
                        request.fetchOffset(),
                        highWatermarkUpdatePending ? IGNORE_HIGH_WATERMARK : sentHighWatermark);
    }

    void unwatch() {
        if (partition != null) {
            partition.unwatchForReplica(this);
        }
    }

    @Override
    public void advanced() {
        onWakeUp.accept(this);
    }

    /** Marks the fetch as ready to be read. Returns false if it was already marked. */
    boolean markReady() {
        boolean first = !ready;
        ready = true;
        endIdle();
        return first;
    }

    void clearReady() {
        ready = false;
    }
}
