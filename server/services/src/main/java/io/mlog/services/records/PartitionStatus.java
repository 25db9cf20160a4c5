package io.mlog.services.records;

import io.mlog.core.producer.SavedProducer;
import io.mlog.core.replication.FollowerStatus;
import io.mlog.model.TopicPartition;
import java.util.List;
import java.util.Optional;

/**
 * A hosted replica's present state, for people and metrics.
 *
 * @param sizeBytes bytes of its segments
 * @param followers state of the other replicas while it leads, otherwise empty
 * @param online false once the log is offline, {@code problem} then says why
 * @param problem also the damage in a log that is still served, or why the log cannot be compacted;
 *     empty when there is no problem
 * @param refusals refused requests, the latest kind first
 * @param stability empty while the partition has seen no transaction
 */
public record PartitionStatus(
        TopicPartition partition,
        long logStartOffset,
        long highWatermark,
        long logEndOffset,
        long flushedOffset,
        long sizeBytes,
        int segments,
        List<FollowerStatus> followers,
        boolean online,
        String problem,
        List<Refusals> refusals,
        Optional<Stability> stability,
        Optional<Remote> remote) {

    /** Of a partition that does not use the remote store. */
    public PartitionStatus(
            TopicPartition partition,
            long logStartOffset,
            long highWatermark,
            long logEndOffset,
            long flushedOffset,
            long sizeBytes,
            int segments,
            List<FollowerStatus> followers,
            boolean online,
            String problem,
            List<Refusals> refusals,
            Optional<Stability> stability) {
        this(
                partition,
                logStartOffset,
                highWatermark,
                logEndOffset,
                flushedOffset,
                sizeBytes,
                segments,
                followers,
                online,
                problem,
                refusals,
                stability,
                Optional.empty());
    }

    /**
     * The partition's use of the remote store. Only the leader reports waiting records.
     *
     * @param localStartOffset the first offset on this broker's disk
     * @param endOffset the first offset that is not uploaded
     * @param bytes size of the records in the store
     * @param waitingBytes an estimate of the bytes that are not uploaded
     * @param waitingMs how long the oldest committed record has waited for its upload; 0 if none
     *     waits
     * @param overdue whether that is longer than the settings allow
     * @param problem why the last upload failed, or why this replica cannot start at the remote
     *     end; empty if nothing failed
     * @param readProblem why a recent fetch could not be served from the store; empty if none
     *     failed
     * @param rebuilding whether this replica is elected, but serves nothing until its log is
     *     rebuilt from the store
     * @param keptLocally whether the store is only a backup, so that every replica has all records
     */
    public record Remote(
            long localStartOffset,
            long endOffset,
            long bytes,
            long waitingBytes,
            long waitingMs,
            boolean overdue,
            String problem,
            String readProblem,
            boolean rebuilding,
            boolean keptLocally) {
        /** Whether an operator should know about this state. */
        public boolean needsAttention() {
            return overdue || rebuilding || !problem.isEmpty() || !readProblem.isEmpty();
        }
    }

    public PartitionStatus {
        followers = List.copyOf(followers);
        refusals = List.copyOf(refusals);
    }

    /**
     * How far transactions let readers go.
     *
     * @param open the producers of the oldest few open transactions, the oldest first
     */
    public record Stability(long lastStableOffset, List<SavedProducer> open) {}

    /** First offset that readers of committed records cannot read yet. */
    public long lastStableOffset() {
        return stability.map(Stability::lastStableOffset).orElse(highWatermark);
    }
}
