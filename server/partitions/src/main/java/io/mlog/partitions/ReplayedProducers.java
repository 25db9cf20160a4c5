package io.mlog.partitions;

import io.mlog.core.producer.Arrival;
import io.mlog.core.producer.ProducerStates;
import io.mlog.records.BatchHeader;
import io.mlog.records.GapBatch;
import io.mlog.records.MarkerBatch;
import io.mlog.storage.log.ProducerState;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Saves and rebuilds the sequences of idempotent producers for a log. Called with the partition's
 * lock held, or before the partition exists.
 */
public final class ReplayedProducers implements ProducerState {
    private final ProducerStates states;
    private final InstantSource clock;

    /**
     * Fills {@code states}, which the partition then owns.
     *
     * @param clock gives the append time of every replayed batch, since the log does not store that
     *     time: a producer may be remembered too long, but does not expire too early
     */
    public ReplayedProducers(ProducerStates states, InstantSource clock) {
        this.states = states;
        this.clock = clock;
    }

    /** The rebuilt states. */
    public ProducerStates states() {
        return states;
    }

    @Override
    public byte[] snapshot() {
        return states.snapshot();
    }

    @Override
    public Supplier<byte[]> deferredSnapshot() {
        return states.deferredSnapshot();
    }

    @Override
    public void reset() {
        states.clear();
    }

    @Override
    public void restore(long offset, ByteBuffer snapshot) {
        states.restore(snapshot);
        states.shed(states.account().pressure(), clock.millis());
    }

    @Override
    public Map<Long, Long> lastBatchesBelow(long offset) {
        return states.lastBatchesBelow(offset);
    }

    @Override
    public Set<Long> lastMarkers() {
        return states.lastMarkers();
    }

    @Override
    public void forgetOpenTransactions() {
        states.forgetOpenTransactions();
    }

    @Override
    public void replay(ByteBuffer header, int at) {
        if (BatchHeader.producerId(header, at) != BatchHeader.NO_PRODUCER_ID) {
            long nowMs = clock.millis();
            boolean old =
                    BatchHeader.maxTimestamp(header, at) < nowMs - ProducerStates.RETRY_WINDOW_MS;
            add(states, header, at, nowMs, old ? Arrival.REPLAYED_OLD : Arrival.REPLAYED);
        } else if (GapBatch.is(header, at)
                && BatchHeader.lastOffsetDelta(header, at) + 1L >= ProducerStates.DISTANT_OFFSETS) {
            // A failover aborts only the transactions that the leader knows. After a restart, the
            // leader does not know those whose batches are all below the log start offset.
            states.endOpenTransactions(BatchHeader.baseOffset(header, at));
        }
    }

    @Override
    public void copied(ByteBuffer batches, int at) {
        if (!states.isInSync()
                || BatchHeader.producerId(batches, at) == BatchHeader.NO_PRODUCER_ID) {
            replay(batches, at);
        } else {
            add(states, batches, at, clock.millis(), Arrival.LIVE);
        }
    }

    /**
     * Adds a producer's batch that has its offsets: the one way for leaders, followers and
     * recovery.
     */
    static void add(ProducerStates states, ByteBuffer batch, int at, long nowMs, Arrival arrival) {
        long producerId = BatchHeader.producerId(batch, at);
        short epoch = BatchHeader.producerEpoch(batch, at);
        long offset = BatchHeader.baseOffset(batch, at);
        if (BatchHeader.control(batch, at)) {
            MarkerBatch.read(batch, at)
                    .ifPresent(marker ->
                            states.marked(
                                    producerId,
                                    epoch,
                                    marker.coordinatorEpoch(),
                                    offset,
                                    nowMs,
                                    arrival));
            return;
        }
        states.appended(
                producerId,
                epoch,
                BatchHeader.baseSequence(batch, at),
                BatchHeader.lastOffsetDelta(batch, at) + 1,
                offset,
                nowMs,
                arrival);
        if (BatchHeader.transactional(batch, at)) {
            states.joined(producerId, offset);
        }
    }
}
