package io.mlog.partitions;

import io.mlog.core.producer.TransactionGuards;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Principals;
import io.mlog.records.BadRecords;
import io.mlog.records.BatchCheck;
import io.mlog.records.MarkerBatch;
import io.mlog.records.RecordsSlice;
import io.mlog.services.coordinator.CoordinatorLog;
import io.mlog.services.coordinator.CoordinatorLog.Registration;
import io.mlog.services.records.ProduceCommand;
import io.mlog.services.transactions.Enlistment;
import io.mlog.services.transactions.MarkerCommand;
import io.mlog.storage.file.DescriptorWait;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes to a partition that this broker leads: for producers, and for the coordinators on this
 * broker, which are the only writers of their partitions. A coordinator writes under the leader
 * epoch that it knows, and also reads records that are not committed yet. Any thread; takes the
 * partition's lock, except for reading.
 */
public final class PartitionWriter implements CoordinatorLog {
    /** The value of {@link #leaderEpoch} while this broker does not lead. */
    public static final int NOT_LEADING = -1;

    private final ReplicaState replica;

    PartitionWriter(ReplicaState replica) {
        this.replica = replica;
    }

    // ---- for producers

    long prefetch() {
        return replica.prefetch() + replica.producers().prefetch();
    }

    /**
     * The error for appends to this replica; empty while appends are accepted. Lets the caller skip
     * the work for a request that would be rejected anyway. Takes no lock.
     */
    Optional<AppendOutcome.Refused> rejection() {
        return replica.leads() ? Optional.empty() : Optional.of(replica.rejection());
    }

    /**
     * Appends batches that have passed {@link io.mlog.records.BatchCheck}, and writes their offsets
     * into the buffer. Also requests a flush if the records must be on disk to be committed.
     *
     * @param whenCommitted called when the records are committed; null if no caller waits. Not
     *     called if the append is rejected, or if the outcome reports the records as already
     *     committed.
     * @param timeoutMs how long {@code whenCommitted} waits
     */
    AppendOutcome append(
            ByteBuffer batches,
            Origin origin,
            String principal,
            @Nullable CommitWaiter whenCommitted,
            long timeoutMs) {
        long now = replica.nowMs();
        int bytes = batches.remaining();
        AppendOutcome outcome =
                append(leader ->
                        leader.append(batches, origin, principal, whenCommitted, timeoutMs, now));
        if (outcome instanceof AppendOutcome.Appended && origin.hasSequences()) {
            replica.traffic().received(bytes);
        }
        return outcome;
    }

    ReplicaState replica() {
        return replica;
    }

    /** Runs a step of an append under the lock, unless this broker does not lead. */
    AppendOutcome append(Function<LeaderReplica, AppendOutcome> asLeader) {
        AppendOutcome outcome;
        replica.lock();
        try {
            outcome =
                    replica.stopped() == null && replica.role() instanceof LeaderReplica leader
                            ? asLeader.apply(leader)
                            : replica.rejection();
        } catch (MlogException failure) {
            outcome = new AppendOutcome.Refused(failure.code(), failure.reason());
            if (replica.log().offlineReason().isPresent()) {
                replica.markOffline(failure);
            }
        } finally {
            replica.unlock();
        }
        if (outcome instanceof AppendOutcome.Refused(ErrorCode error, String message)) {
            replica.countRejection(error, message);
        }
        replica.runDeferred();
        return outcome;
    }

    /**
     * The offset that {@link #deleteBefore} would use for {@code offset}. Throws the same errors.
     */
    long deletable(long offset) {
        replica.lock();
        try {
            return replica.leaderForDeletion().deletable(offset);
        } finally {
            replica.unlock();
        }
    }

    /**
     * Raises the log start offset to {@code offset}, at most to the high watermark (-1: to the high
     * watermark). Completes with the new log start offset when it is durable on all in-sync
     * replicas.
     *
     * @throws MlogException when nothing was deleted
     */
    public CompletableFuture<Long> deleteBefore(long offset, long timeoutMs) {
        CompletableFuture<Void> durable = new CompletableFuture<>();
        long start;
        replica.lock();
        try {
            start =
                    replica.leaderForDeletion()
                            .deleteBefore(offset, timeoutMs, CommitWaiter.completing(durable));
        } finally {
            replica.unlock();
        }
        replica.runDeferred();
        return durable.thenApply(_ -> start);
    }

    /**
     * Appends batches of this broker only if the log ends at {@code endOffset}. Completes when they
     * are committed, or fails as a produce with acks=all does.
     *
     * @throws MlogException when nothing was appended; a retriable one if the log ends elsewhere
     */
    public CompletableFuture<Void> appendAt(long endOffset, ByteBuffer batches, long timeoutMs) {
        BatchCheck.sizes(batches, replica.settings().limits(1));
        CompletableFuture<Void> done = new CompletableFuture<>();
        AppendOutcome outcome =
                appendAt(endOffset, batches, CommitWaiter.completing(done), timeoutMs);
        if (outcome instanceof AppendOutcome.Refused(ErrorCode error, String message)) {
            if (error != ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND) {
                throw new MlogException(error, message);
            }
            done.completeExceptionally(new MlogException(error, message));
        } else if (outcome instanceof AppendOutcome.Appended appended && appended.committed()) {
            done.complete(null);
        }
        return done;
    }

    /** Appends a producer's batches only if the log ends at {@code endOffset}. */
    AppendOutcome appendAt(
            long endOffset,
            ByteBuffer batches,
            @Nullable CommitWaiter whenCommitted,
            long timeoutMs) {
        long now = replica.nowMs();
        return append(leader ->
                replica.log().logEndOffset() == endOffset
                        ? leader.append(
                                batches,
                                Origin.PRODUCER,
                                Principals.ANONYMOUS,
                                whenCommitted,
                                timeoutMs,
                                now)
                        : new AppendOutcome.Refused(
                                ErrorCode.OFFSET_NOT_AVAILABLE,
                                "%s has uncommitted or unread records after offset %d"
                                        .formatted(replica.name(), endOffset)));
    }

    /** See {@link ProducerAdmission#missed}. */
    void missed(ByteBuffer batch) {
        replica.locked(() -> {
            if (replica.role() instanceof LeaderReplica leader) {
                leader.admission().missed(batch, batch.position(), replica.nowMs());
            }
        });
    }

    /** Keeps the reason for {@code mlog why}, because librdkafka reports only the error code. */
    void countRejection(BadRecords bad) {
        replica.countRejection(bad.code(), bad.message());
    }

    /** See {@link ProducerAdmission#rejected}. Takes no lock. */
    void rejected() {
        if (replica.role() instanceof LeaderReplica leader) {
            leader.admission().rejected();
        }
    }

    // ---- for transactions

    /**
     * Verifies with the transaction coordinator that this partition is in the transaction, or adds
     * it. Confirms the guard on success.
     */
    CompletableFuture<Void> confirm(
            TransactionGuards.Guard guard,
            ProduceCommand.InTransaction transaction,
            long producerId,
            short epoch) {
        Enlistment enlistment =
                new Enlistment(
                        transaction.transactionalId(),
                        producerId,
                        epoch,
                        replica.name(),
                        transaction.adds(),
                        replica.topicId());
        return replica.context()
                .enlister()
                .enlist(enlistment, guard.coordinatorEpoch())
                .whenComplete((enlisted, failure) -> {
                    if (failure == null) {
                        guard.confirm();
                    } else if (MlogException.causeOf(failure) instanceof MlogException rejection) {
                        replica.countRejection(rejection.code(), rejection.reason());
                    }
                });
    }

    @Override
    public CompletableFuture<Void> enlist(
            ProduceCommand.InTransaction transaction, long producerId, short epoch) {
        AppendOutcome outcome;
        replica.lock();
        try {
            outcome =
                    replica.stopped() == null && replica.role() instanceof LeaderReplica leader
                            ? leader.admission().checkOffsets(producerId, epoch)
                            : replica.rejection();
        } finally {
            replica.unlock();
        }
        if (outcome instanceof AppendOutcome.Refused(ErrorCode error, String message)) {
            return CompletableFuture.failedFuture(new MlogException(error, message));
        }
        return outcome instanceof AppendOutcome.Unconfirmed(TransactionGuards.Guard guard)
                ? confirm(guard, transaction, producerId, epoch)
                : CompletableFuture.completedFuture(null);
    }

    /**
     * Appends a marker; completes when it is committed, or fails as a produce with acks=all does.
     */
    public CompletableFuture<Void> mark(MarkerCommand marker, long timeoutMs) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        CommitWaiter waiter = CommitWaiter.completing(done);
        ByteBuffer batch =
                new MarkerBatch(
                                marker.producerId(),
                                marker.epoch(),
                                marker.commit(),
                                marker.coordinatorEpoch())
                        .encode(replica.nowMs());
        AppendOutcome outcome =
                append(
                        batch,
                        Origin.ofMarker(marker.raisesEpoch()),
                        Principals.ANONYMOUS,
                        waiter,
                        timeoutMs);
        if (outcome instanceof AppendOutcome.Refused(ErrorCode error, String message)) {
            waiter.failed(error, message);
        } else if (outcome instanceof AppendOutcome.Appended appended && appended.committed()) {
            waiter.committed();
        }
        return done;
    }

    // ---- for coordinators

    @Override
    public int maxBatchBytes() {
        return replica.settings().topic().limits().batchBytes();
    }

    @Override
    public int leaderEpoch() {
        return replica.stopped() == null && replica.role() instanceof LeaderReplica leader
                ? leader.leaderEpoch()
                : NOT_LEADING;
    }

    @Override
    public long append(int epoch, ByteBuffer batches, boolean raisesEpoch) {
        long now = replica.nowMs();
        AppendOutcome outcome =
                append(leader ->
                        leader.leaderEpoch() == epoch
                                ? leader.appendForAll(
                                        batches,
                                        Origin.ofMarker(raisesEpoch),
                                        Principals.ANONYMOUS,
                                        now)
                                : wrongLeaderEpoch(leader, epoch));
        return switch (outcome) {
            case AppendOutcome.Appended appended -> appended.lastOffset() + 1;
            case AppendOutcome.Refused(ErrorCode error, String message) ->
                    throw new MlogException(error, message);
            case AppendOutcome.Withheld _, AppendOutcome.Outdated _ ->
                    throw new IllegalStateException("a coordinator's batch was checked by key");
            case AppendOutcome.Unconfirmed unconfirmed ->
                    throw new MlogException(
                            ErrorCode.NOT_ENOUGH_REPLICAS,
                            "a transaction marker of this producer was written to %s before its offsets; retry"
                                    .formatted(replica.name()));
        };
    }

    private AppendOutcome.Refused wrongLeaderEpoch(LeaderReplica leader, int requestedEpoch) {
        return new AppendOutcome.Refused(
                ErrorCode.NOT_LEADER,
                "this broker leads %s in leader epoch %d, not %d"
                        .formatted(replica.name(), leader.leaderEpoch(), requestedEpoch));
    }

    @Override
    public long startOffset() {
        return replica.log().logStartOffset();
    }

    @Override
    public long endOffset() {
        return replica.log().logEndOffset();
    }

    @Override
    public long highWatermark() {
        return replica.readableEnd();
    }

    @Override
    public ByteBuffer read(long offset, int maxBytes) {
        // A short wait for a file descriptor costs less than repeating the load.
        return DescriptorWait.call(() -> readBatches(offset, maxBytes));
    }

    private ByteBuffer readBatches(long offset, int maxBytes) {
        RecordsSlice slice = replica.log().read(offset, maxBytes, endOffset(), true);
        try {
            ByteBuffer batches = ByteBuffer.allocate(slice.sizeBytes());
            slice.read(0, batches);
            return batches.flip();
        } catch (IOException failure) {
            throw new MlogException(
                    ErrorCode.STORAGE_ERROR,
                    "%s cannot be read at offset %d: %s"
                            .formatted(replica.name(), offset, failure.getMessage()));
        } finally {
            slice.release();
        }
    }

    @Override
    public Registration onHighWatermark(int epoch, LongConsumer listener) {
        Runnable[] end = {() -> {}};
        replica.locked(() -> {
            if (replica.stopped() == null
                    && replica.role() instanceof LeaderReplica leader
                    && leader.leaderEpoch() == epoch) {
                end[0] = leader.listen(listener);
            }
        });
        return () -> replica.locked(end[0]);
    }
}
