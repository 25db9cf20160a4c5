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
 * Judges the batches with a producer id that a leader is given, and owns the guards of that
 * leadership. A repetition is recognized first and an old epoch refused next, since clients take
 * the other refusals for final. Guarded by the partition's lock.
 */
final class ProducerAdmission {
    private final ReplicaState replica;
    private final ProducerStates producers;
    private final TransactionGuards guards = new TransactionGuards();
    private final LateStarts lateStarts = new LateStarts();

    ProducerAdmission(ReplicaState replica) {
        this.replica = replica;
        this.producers = replica.producers();
        producers.account().holdsStarts(0);
    }

    /**
     * The outcome for any batch that a cluster link keeps out of the log; null if none does (R15).
     * The error is retriable, so a producer that has moved early waits for the promotion.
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
            int count = BatchHeader.recordCount(batch, at);
            if (producers.check(producerId, epoch, sequence, count, nowMs)
                    instanceof SequenceOutcome.Duplicate duplicate) {
                return outcome(duplicate);
            }
        }
        missed(batch.slice(at, BatchHeader.SIZE), nowMs);
        return new AppendOutcome.Refused(ErrorCode.NOT_ENOUGH_REPLICAS, readOnly);
    }

    /** The outcome for a batch that is not to be appended; null when it is. */
    @Nullable AppendOutcome check(
            ByteBuffer batch, int at, Origin origin, String principal, long nowMs) {
        if (BatchHeader.control(batch, at)) {
            return outcome(producers.checkMarker(marker(batch, at, origin)));
        }
        long producerId = BatchHeader.producerId(batch, at);
        short epoch = BatchHeader.producerEpoch(batch, at);
        if (!origin.hasSequences()) {
            return checkOffsets(producerId, epoch);
        }
        if (replica.repair().mayCompleteProducerState()) {
            missed(batch.slice(at, BatchHeader.SIZE), nowMs);
            return new AppendOutcome.Refused(
                    ErrorCode.NOT_ENOUGH_REPLICAS,
                    "%s cannot detect duplicates until its corrupt batches are repaired; retry"
                            .formatted(replica.name()));
        }
        int sequence = BatchHeader.baseSequence(batch, at);
        SequenceOutcome judged =
                producers.check(
                        producerId, epoch, sequence, BatchHeader.recordCount(batch, at), nowMs);
        Undeletion undeletion = replica.undeletion();
        if (undeletion != null) {
            judged = undeletion.review(replica, lateStarts, batch, at, judged);
        }
        AppendOutcome known = outcome(SharedProducerIds.review(replica, batch, at, judged));
        if (known != null) {
            return known;
        }
        return BatchHeader.transactional(batch, at)
                ? checkInTransaction(producerId, epoch, sequence, principal, origin, nowMs)
                : checkOutsideTransaction(producerId, epoch, sequence, principal, nowMs);
    }

    /** The same for offsets that the group coordinator is about to write in a transaction. */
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
        AppendOutcome full =
                producers.knows(producerId, nowMs)
                        ? null
                        : checkRoom(producerId, epoch, sequence, principal, nowMs);
        if (full != null) {
            return full;
        }
        if (!guard.isConfirmed()) {
            return new AppendOutcome.Unconfirmed(guard);
        }
        int first = origin == Origin.PRODUCER ? guard.lowestSequence() : 0;
        return outcome(producers.checkFirst(producerId, epoch, sequence, first, nowMs));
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
        AppendOutcome objection = checkRoom(producerId, epoch, sequence, principal, nowMs);
        if (objection == null) {
            objection = outcome(lateStarts.check(producerId, sequence));
        } else {
            lateStarts.forget(producerId);
        }
        limitStarts();
        return objection;
    }

    /**
     * Rejects an unknown producer when there is no memory for it. After NOT_ENOUGH_REPLICAS the
     * Java client and librdkafka know that nothing was written, keep their sequence numbers, and
     * retry until their delivery timeout.
     */
    private @Nullable AppendOutcome checkRoom(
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
     * A batch was rejected before it got here, and its producer will send it again. If the producer
     * is unknown, its sequence numbers do not yet keep a later batch from overtaking that one.
     */
    void missed(ByteBuffer header, long nowMs) {
        long producerId = BatchHeader.producerId(header, 0);
        if (producerId == BatchHeader.NO_PRODUCER_ID || producers.knows(producerId, nowMs)) {
            return;
        }
        if (BatchHeader.transactional(header, 0)) {
            guards.of(
                    producerId,
                    BatchHeader.producerEpoch(header, 0),
                    BatchHeader.baseSequence(header, 0),
                    producers.coordinatorEpoch(producerId));
        } else {
            lateStarts.forget(producerId);
        }
        limitStarts();
    }

    /** Keeps the guards and late starts within the broker's memory for them. */
    void limitStarts() {
        int most = producers.account().mostStarts();
        guards.keep(most);
        lateStarts.keep(most);
        producers.account().holdsStarts(guards.size() + lateStarts.size());
    }

    /** The batch has passed and is in the log. */
    void appended(ByteBuffer batch, int at, Origin origin, long nowMs) {
        ReplayedProducers.add(producers, batch, at, nowMs, Arrival.LIVE);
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

    private @Nullable AppendOutcome outcome(SequenceOutcome judged) {
        return switch (judged) {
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
