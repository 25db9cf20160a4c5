package io.mlog.partitions;

import io.mlog.core.replication.FetchHeartbeat;
import io.mlog.core.replication.IdleFetch;
import io.mlog.model.ErrorCode;
import io.mlog.model.TopicIdPartition;
import io.mlog.services.PartitionFetched;
import io.mlog.services.ReplicaFetchPartition;
import io.mlog.services.ReplicaFetched.Found;
import io.mlog.services.ReplicaIdentity;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A follower's fetch of one partition, from its arrival to its answer. Owned by the serial executor
 * of its session; other threads call only {@link #advanced}.
 */
final class PendingReplicaFetch implements AdvanceListener {
    /** In place of a high watermark: the follower gets the next one soon in any case. */
    private static final long WHATEVER = Long.MAX_VALUE;

    private final ReplicaFetchPartition ask;
    private final Consumer<PendingReplicaFetch> woken;
    private @Nullable FetchSource partition;

    /** The answer, if it is known without a read. */
    private @Nullable Found known;

    private long toldHighWatermark;
    private boolean ready;

    /** Null from the moment when the partition has something new. */
    private @Nullable IdleFetch idle;

    /**
     * A fetch that the partition does not know yet.
     *
     * @param toldHighWatermark the last one sent to the follower, -1 when there was none
     * @param woken called, on any thread and with no lock held, when the partition has something
     *     new
     */
    PendingReplicaFetch(
            ReplicaFetchPartition ask,
            long toldHighWatermark,
            Consumer<PendingReplicaFetch> woken) {
        this.ask = ask;
        this.toldHighWatermark = toldHighWatermark;
        this.woken = woken;
    }

    TopicIdPartition id() {
        return ask.partition();
    }

    /**
     * Reports the follower's position to the partition, for the first time or again.
     *
     * @param hosted null when this broker does not have the partition
     */
    void acknowledge(@Nullable FetchSource hosted, ReplicaIdentity follower) {
        partition = hosted;
        if (hosted == null) {
            known = Found.refused(id(), ErrorCode.UNKNOWN_TOPIC_ID);
            return;
        }
        PartitionFetched refusal = hosted.acknowledge(follower, ask);
        known = refusal == null ? null : Found.of(id(), refusal);
    }

    /** Makes the next renewals cheap if the fetch, which was just acknowledged, only waits. */
    void tryToIdle(ReplicaIdentity follower, FetchHeartbeat heartbeat) {
        if (partition != null && known == null && !ready) {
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

    /** Whether the answer is known without reading. */
    boolean isKnown() {
        return known != null;
    }

    /** Whether the follower knows newer metadata than this broker has acted on. */
    boolean isEarly() {
        return known != null
                && (known.error() == ErrorCode.UNKNOWN_TOPIC_ID
                        || known.error() == ErrorCode.UNKNOWN_LEADER_EPOCH);
    }

    /** Reads the available records; the caller owns the slice. */
    Found read(int maxRecords, int maxBytes, boolean atLeastOneBatch) {
        Found answer = known;
        FetchSource hosted = partition;
        if (answer != null || hosted == null) {
            return answer == null ? Found.refused(id(), ErrorCode.UNKNOWN_TOPIC_ID) : answer;
        }
        return Found.of(
                id(),
                hosted.readForReplica(
                        ask, maxRecords, Math.min(maxBytes, ask.maxBytes()), atLeastOneBatch));
    }

    /** Whether the leader's log starts after the offset that the follower has reported. */
    boolean startsEarlierThan(Found found) {
        return found.logStartOffset() > logStartOffset();
    }

    private long logStartOffset() {
        return Math.max(0, ask.logStartOffset());
    }

    /** Whether the high watermark is higher than the last one sent to the follower. */
    boolean isNews(Found found) {
        return found.highWatermark() > toldHighWatermark;
    }

    /**
     * Notes that this answer is sent to the follower; returns the high watermark that the follower
     * then knows.
     */
    long told(Found found) {
        toldHighWatermark = Math.max(toldHighWatermark, found.highWatermark());
        return toldHighWatermark;
    }

    /**
     * Waits for records, for the end of the leadership and, unless it is sent soon anyway, for a
     * new high watermark.
     *
     * @return false when one of these has already happened
     */
    boolean watch(boolean newsAreDue) {
        FetchSource hosted = partition;
        return hosted != null
                && hosted.watchForReplica(
                        this,
                        ask.leaderEpoch(),
                        logStartOffset(),
                        ask.fetchOffset(),
                        newsAreDue ? WHATEVER : toldHighWatermark);
    }

    void unwatch() {
        if (partition != null) {
            partition.unwatchForReplica(this);
        }
    }

    @Override
    public void advanced() {
        woken.accept(this);
    }

    /** Marks the fetch as to be read; false when it was marked already. */
    boolean becomesReady() {
        boolean first = !ready;
        ready = true;
        endIdle();
        return first;
    }

    void isRead() {
        ready = false;
    }
}
