package io.mlog.partitions;

import io.mlog.core.producer.Arrival;
import io.mlog.core.producer.LateStarts;
import io.mlog.core.producer.Marker;
import io.mlog.core.producer.ProducerStates;
import io.mlog.core.producer.SequenceOutcome;
import io.mlog.core.producer.TransactionGuards;
import io.mlog.core.replication.LinkView;
import io.mlog.model.ErrorCode;
import io.mlog.model.Principals;
import io.mlog.records.BatchHeader;
import io.mlog.records.MarkerBatch;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Validates the batches with a producer ID that a leader receives, and owns the transaction guards
 * of that leadership. Duplicates are detected first and an old producer epoch is rejected next,
 * because clients treat the other errors as final. Guarded by the partition's lock, except for
 * {@link #rejected}.
 */
final class ProducerAdmission {
    private static final long NO_REJECTION = -1;

    private final ReplicaState replica;
    private final ProducerStates producers;
    private final TransactionGuards guards = new TransactionGuards();
    private final LateStarts lateStarts = new LateStarts();

    /** The log end offset at which this leadership began. */
    private final long startOffset;

    /** The log end offset at the latest retriable rejection of any producer's batch. */
    private volatile long rejectionOffset = NO_REJECTION;

    ProducerAdmission(ReplicaState replica) {
        this.replica = replica;
        this.producers = replica.producers();
        this.startOffset = replica.log().logEndOffset();
        producers.account().holdsStarts(0);
    }

    /**
     * The outcome for a batch that must not be appended because a cluster link makes the partition
     * read-only (R15); null if the batch may be appended. The error is retriable, so a producer
     * that has switched to this cluster early waits for the promotion.
     */
    @Nullable AppendOutcome checkLink(ByteBuffer batch, int at, long nowMs) {
        String readOnly = replica.readOnly();
        if (readOnly == null) {
            return null;
        }
        long producerId = BatchHeader.producerId(batch, at);
        short epoch = BatchHeader.producerEpoch(batch, at);
        int openEpoch = producerId < 0 ? -1 : producers.openEpoch(producerId);
        boolean marker = BatchHeader.control(batch, at);
        if (marker && openEpoch < 0) {
            // The marker would end nothing, and its coordinator would retry an error forever. It
            // may repeat a marker that is not committed yet, so it waits for the log end.
            long last = replica.log().logEndOffset() - 1;
            return outcome(new SequenceOutcome.Duplicate(last, last));
        }
        if (replica.link() instanceof LinkView.Fenced && producerId >= 0) {
            if (marker || (openEpoch >= 0 && openEpoch == epoch)) {
                return null;
            }
            int sequence = BatchHeader.baseSequence(batch, at);
            int count = BatchHeader.lastOffsetDelta(batch, at) + 1;
            if (producers.check(producerId, epoch, sequence, count, nowMs)
                    instanceof SequenceOutcome.Duplicate duplicate) {
                return outcome(duplicate);
            }
        }
        missed(batch, at, nowMs);
        return new AppendOutcome.Refused(ErrorCode.NOT_ENOUGH_REPLICAS, readOnly);
    }

    /** The outcome for a batch that must not be appended; null if the batch may be appended. */
    @Nullable AppendOutcome check(
            ByteBuffer batch, int at, Origin origin, String principal, long nowMs) {
        Undeletion undeletion = replica.undeletion();
        if (undeletion != null
                && undeletion.commits(replica, BatchHeader.producerId(batch, at)).isPresent()) {
            // The batch belongs to a later transaction, which must not join the open one.
            return new AppendOutcome.Refused(
                    ErrorCode.NOT_ENOUGH_REPLICAS,
                    "%s has not yet ended a transaction from before its undeletion; retry"
                            .formatted(replica.name()));
        }
        if (BatchHeader.control(batch, at)) {
            return outcome(producers.checkMarker(marker(batch, at, origin)));
        }
        long producerId = BatchHeader.producerId(batch, at);
        short epoch = BatchHeader.producerEpoch(batch, at);
        if (!origin.hasSequences()) {
            return checkOffsets(producerId, epoch);
        }
        if (replica.repair().mayCompleteProducerState()) {
            missed(batch, at, nowMs);
            return new AppendOutcome.Refused(
                    ErrorCode.NOT_ENOUGH_REPLICAS,
                    "%s cannot detect duplicates until its corrupt batches are repaired; retry"
                            .formatted(replica.name()));
        }
        int sequence = BatchHeader.baseSequence(batch, at);
        // Records that were dropped as duplicates still have their sequence numbers.
        int count = BatchHeader.lastOffsetDelta(batch, at) + 1;
        SequenceOutcome sequenceOutcome =
                producers.check(producerId, epoch, sequence, count, nowMs);
        if (undeletion != null) {
            sequenceOutcome = undeletion.review(replica, lateStarts, batch, at, sequenceOutcome);
        }
        sequenceOutcome = reviewGap(producerId, epoch, sequence, sequenceOutcome);
        AppendOutcome known =
                outcome(SharedProducerIds.review(replica, batch, at, sequenceOutcome));
        if (known instanceof AppendOutcome.Refused rejection
                && rejection.error() == ErrorCode.DUPLICATE_SEQUENCE_NUMBER
                && replica.highWatermark().value()
                        < producers.offsetAbove(producerId, sequence, count)) {
            // Clients take that error as an acknowledgement, so it requires the commit.
            return new AppendOutcome.Refused(
                    ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
                    "%s: sequence %d of producer %d was appended, but may not be committed yet; retry"
                            .formatted(replica.name(), sequence, producerId));
        }
        if (known != null) {
            return known;
        }
        return BatchHeader.transactional(batch, at)
                ? checkInTransaction(producerId, epoch, sequence, principal, origin, nowMs)
                : checkOutsideTransaction(producerId, epoch, sequence, principal, nowMs);
    }

    /**
     * Makes the error for a gap retriable if the missing batch may have been rejected: before this
     * leadership, or by this leader while the producer had its latest batches in flight. One offset
     * for all producers suffices, because a wrong guess only delays the final error.
     */
    private SequenceOutcome reviewGap(
            long producerId, short epoch, int sequence, SequenceOutcome judged) {
        if (!(judged instanceof SequenceOutcome.Refuse gap)
                || gap.error() != ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER) {
            return judged;
        }
        boolean mayBeRetried =
                producers.batchesFrom(producerId, startOffset) == 0
                        || (rejectionOffset != NO_REJECTION
                                && producers.batchesFrom(producerId, rejectionOffset)
                                        < ProducerStates.MAX_IN_FLIGHT);
        if (!mayBeRetried) {
            return gap;
        }
        SequenceOutcome reviewed = lateStarts.checkGap(producerId, epoch, sequence, gap);
        limitStarts();
        return reviewed;
    }

    /**
     * As {@link #check}, for offsets that the group coordinator is about to write in a transaction.
     */
    @Nullable AppendOutcome checkOffsets(long producerId, short epoch) {
        AppendOutcome fenced = outcome(producers.checkEpoch(producerId, epoch));
        return fenced != null
                ? fenced
                : checkInTransaction(
                        producerId,
                        epoch,
                        0,
                        Principals.ANONYMOUS,
                        Origin.COORDINATOR,
                        replica.nowMs());
    }

    private @Nullable AppendOutcome checkInTransaction(
            long producerId,
            short epoch,
            int sequence,
            String principal,
            Origin origin,
            long nowMs) {
        if (producers.openEpoch(producerId) == epoch) {
            return null;
        }
        // Even a rejected batch gets its guard, so that no later batch overtakes it.
        TransactionGuards.Guard guard =
                guards.of(producerId, epoch, sequence, producers.coordinatorEpoch(producerId));
        limitStarts();
        AppendOutcome outOfMemory =
                producers.knows(producerId, nowMs)
                        ? null
                        : checkMemory(producerId, epoch, sequence, principal, nowMs);
        if (outOfMemory != null) {
            lateStarts.forget(producerId);
            return outOfMemory;
        }
        if (!guard.isConfirmed()) {
            return new AppendOutcome.Unconfirmed(guard);
        }
        int first = origin == Origin.PRODUCER ? guard.lowestSequence() : 0;
        SequenceOutcome start = producers.checkFirst(producerId, epoch, sequence, first, nowMs);
        if (start instanceof SequenceOutcome.Accept && !producers.knows(producerId, nowMs)) {
            // The guard has not seen a batch that went to another broker.
            start = lateStarts.check(producerId, epoch, sequence);
            limitStarts();
        }
        return outcome(reviewGap(producerId, epoch, sequence, start));
    }

    private @Nullable AppendOutcome checkOutsideTransaction(
            long producerId, short epoch, int sequence, String principal, long nowMs) {
        if (!producers.knows(producerId, nowMs)) {
            return checkUnknown(producerId, epoch, sequence, principal, nowMs);
        }
        return producers.openEpoch(producerId) < 0
                ? null
                : new AppendOutcome.Refused(
                        ErrorCode.INVALID_TXN_STATE,
                        "%s: producer %d has an open transaction in this partition but sent a non-transactional batch; commit or abort first"
                                .formatted(replica.name(), producerId));
    }

    private @Nullable AppendOutcome checkUnknown(
            long producerId, short epoch, int sequence, String principal, long nowMs) {
        AppendOutcome rejection = checkMemory(producerId, epoch, sequence, principal, nowMs);
        if (rejection == null) {
            rejection = outcome(lateStarts.check(producerId, epoch, sequence));
        } else {
            lateStarts.forget(producerId);
        }
        limitStarts();
        return rejection;
    }

    /**
     * Rejects an unknown producer when there is no memory for it. After NOT_ENOUGH_REPLICAS the
     * Java client and librdkafka know that nothing was written, keep their sequence numbers, and
     * retry until their delivery timeout.
     */
    private @Nullable AppendOutcome checkMemory(
            long producerId, short epoch, int sequence, String principal, long nowMs) {
        producers.expire(nowMs);
        return producers
                .account()
                .rejection(principal, producerId, sequence > 0 || epoch > 0, producers.size())
                .map(why ->
                        new AppendOutcome.Refused(
                                ErrorCode.NOT_ENOUGH_REPLICAS, replica.name() + ": " + why))
                .orElse(null);
    }

    /**
     * Records that a batch got a retriable error for another reason than its sequence. The later
     * batches of its producer must neither overtake it nor get a final error.
     */
    void missed(ByteBuffer batch, int at, long nowMs) {
        long producerId = BatchHeader.producerId(batch, at);
        if (producerId == BatchHeader.NO_PRODUCER_ID) {
            return;
        }
        rejected();
        lateStarts.forget(producerId);
        if (BatchHeader.transactional(batch, at) && !producers.knows(producerId, nowMs)) {
            guards.of(
                    producerId,
                    BatchHeader.producerEpoch(batch, at),
                    BatchHeader.baseSequence(batch, at),
                    producers.coordinatorEpoch(producerId));
        }
        limitStarts();
    }

    /** As {@link #missed}, for a batch of any producer. Any thread; needs no lock. */
    void rejected() {
        rejectionOffset = replica.log().logEndOffset();
    }

    /** Keeps the transaction guards and the {@link LateStarts} within their memory limit. */
    void limitStarts() {
        int maxStarts = producers.account().mostStarts();
        guards.keep(maxStarts);
        lateStarts.keep(maxStarts);
        producers.account().holdsStarts(guards.size() + lateStarts.size());
    }

    /** Updates the producer state and the guards after a validated batch was appended. */
    void appended(ByteBuffer batch, int at, Origin origin, long nowMs) {
        ReplayedProducers.add(producers, batch, at, nowMs, Arrival.LIVE);
        if (lateStarts.size() > 0) {
            lateStarts.forget(BatchHeader.producerId(batch, at));
            limitStarts();
        }
        if (BatchHeader.control(batch, at)) {
            guards.marked(marker(batch, at, origin));
            limitStarts();
        } else if (BatchHeader.transactional(batch, at)) {
            guards.opened(BatchHeader.producerId(batch, at));
            limitStarts();
        }
    }

    private static Marker marker(ByteBuffer batch, int at, Origin origin) {
        MarkerBatch read = MarkerBatch.read(batch, at).orElseThrow();
        return new Marker(
                read.producerId(),
                read.epoch(),
                read.coordinatorEpoch(),
                origin == Origin.COORDINATOR_RAISING_EPOCH);
    }

    private @Nullable AppendOutcome outcome(SequenceOutcome sequenceOutcome) {
        return switch (sequenceOutcome) {
            case SequenceOutcome.Accept() -> null;
            case SequenceOutcome.Duplicate(long baseOffset, long lastOffset) ->
                    new AppendOutcome.Appended(
                            baseOffset,
                            lastOffset,
                            -1,
                            replica.tiered().startOffset(),
                            replica.highWatermark().value() > lastOffset);
            case SequenceOutcome.Refuse(ErrorCode error, String message) ->
                    new AppendOutcome.Refused(error, replica.name() + ": " + message);
        };
    }
}
