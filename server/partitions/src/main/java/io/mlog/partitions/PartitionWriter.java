package io.mlog.partitions;

import io.mlog.core.producer.TransactionGuards;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Principals;
import io.mlog.records.BatchCheck;
import io.mlog.records.MarkerBatch;
import io.mlog.records.RecordsSlice;
import io.mlog.services.CoordinatorLog;
import io.mlog.services.CoordinatorLog.Registration;
import io.mlog.services.Enlistment;
import io.mlog.services.MarkerCommand;
import io.mlog.services.ProduceCommand;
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
     * Why appends are refused here, empty while they are accepted: saves the work on a request that
     * would be refused anyway. Takes no lock.
     */
    Optional<AppendOutcome.Refused> refusal() {
        return replica.leads() ? Optional.empty() : Optional.of(replica.refusal());
    }

    /**
     * Appends batches that {@link io.mlog.records.BatchCheck} has passed, assigning their offsets
     * in place. Also requests a flush when the records count only on disk.
     *
     * @param whenCommitted called when the records are committed, null when no caller waits; not
     *     called when the outcome is a refusal or says that they are committed already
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

    private AppendOutcome append(Function<LeaderReplica, AppendOutcome> asLeader) {
        AppendOutcome outcome;
        replica.lock();
        try {
            outcome =
                    replica.stopped() == null && replica.role() instanceof LeaderReplica leader
                            ? asLeader.apply(leader)
                            : replica.refusal();
        } catch (MlogException failure) {
            outcome = new AppendOutcome.Refused(failure.code(), failure.reason());
            if (replica.log().offlineReason().isPresent()) {
                replica.goneOffline(failure);
            }
        } finally {
            replica.unlock();
        }
        if (outcome instanceof AppendOutcome.Refused(ErrorCode error, String message)) {
            replica.countRefusal(error, message);
        }
        replica.runDeferred();
        return outcome;
    }

    /** The offset that {@link #deleteBefore} would take for {@code offset}; throws as it does. */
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
     * watermark). Completes with the new one when it is durable on all in-sync replicas.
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
    void missed(ByteBuffer header) {
        replica.locked(() -> {
            if (replica.role() instanceof LeaderReplica leader) {
                leader.admission().missed(header, replica.nowMs());
            }
        });
    }

    // ---- for transactions

    /** Asks the transaction's coordinator, and confirms the guard when it has this partition. */
    CompletableFuture<Void> confirm(
            TransactionGuards.Guard guard,
            ProduceCommand.InTransaction transaction,
            long producerId,
            short epoch) {
        Enlistment question =
                new Enlistment(
                        transaction.transactionalId(),
                        producerId,
                        epoch,
                        replica.name(),
                        transaction.adds());
        return replica.context()
                .enlister()
                .enlist(question, guard.coordinatorEpoch())
                .whenComplete((enlisted, failure) -> {
                    if (failure == null) {
                        guard.confirm();
                    } else if (MlogException.causeOf(failure) instanceof MlogException refusal) {
                        replica.countRefusal(refusal.code(), refusal.reason());
                    }
                });
    }

    @Override
    public CompletableFuture<Void> enlist(
            ProduceCommand.InTransaction transaction, long producerId, short epoch) {
        AppendOutcome objection;
        replica.lock();
        try {
            objection =
                    replica.stopped() == null && replica.role() instanceof LeaderReplica leader
                            ? leader.admission().checkOffsets(producerId, epoch)
                            : replica.refusal();
        } finally {
            replica.unlock();
        }
        if (objection instanceof AppendOutcome.Refused(ErrorCode error, String message)) {
            return CompletableFuture.failedFuture(new MlogException(error, message));
        }
        return objection instanceof AppendOutcome.Unconfirmed(TransactionGuards.Guard guard)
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
                                : ledAnew(leader, epoch));
        return switch (outcome) {
            case AppendOutcome.Appended appended -> appended.lastOffset() + 1;
            case AppendOutcome.Refused(ErrorCode error, String message) ->
                    throw new MlogException(error, message);
            case AppendOutcome.Unconfirmed unconfirmed ->
                    throw new MlogException(
                            ErrorCode.NOT_ENOUGH_REPLICAS,
                            "a transaction marker of this producer was written to %s before its offsets; retry"
                                    .formatted(replica.name()));
        };
    }

    private AppendOutcome.Refused ledAnew(LeaderReplica leader, int asked) {
        return new AppendOutcome.Refused(
                ErrorCode.NOT_LEADER,
                "this broker leads %s in leader epoch %d, not %d"
                        .formatted(replica.name(), leader.leaderEpoch(), asked));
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
