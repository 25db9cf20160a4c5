package io.mlog.storage.log;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The idempotent producers' state of one partition, which the broker keeps and the log saves,
 * restores and replays. The log calls it with the partition's lock held by its caller, or before
 * the log is handed out.
 *
 * <p>When {@link #snapshot} is called inside an append, the batch being appended must not be in the
 * state yet: the broker adds a batch after {@link PartitionLog#append} has returned.
 */
public interface ProducerState {
    /** No producers: snapshots are empty and replay does nothing. */
    ProducerState NONE =
            new ProducerState() {
                @Override
                public byte[] snapshot() {
                    return new byte[0];
                }

                @Override
                public Set<Long> lastMarkers() {
                    return Set.of();
                }

                @Override
                public void forgetOpenTransactions() {}

                @Override
                public void reset() {}

                @Override
                public void restore(long offset, ByteBuffer snapshot) {}

                @Override
                public Map<Long, Long> lastBatchesBelow(long offset) {
                    return Map.of();
                }

                @Override
                public void replay(ByteBuffer header, int at) {}
            };

    /** The state after all batches below the log end offset; the bytes are opaque to the log. */
    byte[] snapshot();

    /** The same bytes, produced later by the flusher, so that waiting snapshots take less heap. */
    default Supplier<byte[]> deferredSnapshot() {
        byte[] bytes = snapshot();
        return () -> bytes;
    }

    /** Forgets everything. */
    void reset();

    /**
     * Restores the state that {@link #snapshot} returned when the log ended at {@code offset}.
     *
     * @throws IllegalArgumentException when the bytes are not a valid state; an older snapshot is
     *     then used
     */
    void restore(long offset, ByteBuffer snapshot);

    /**
     * For each producer remembered, the base offset of its youngest remembered batch that begins
     * below {@code offset}: the batches from which the producers can be restored. Producers without
     * such a batch are left out.
     */
    Map<Long, Long> lastBatchesBelow(long offset);

    /** The offset of the last marker of each producer remembered. */
    Set<Long> lastMarkers();

    /**
     * The log starts behind the restored state: no batch of its open transactions is left, and
     * maybe no marker.
     */
    void forgetOpenTransactions();

    /**
     * Adds a batch found on disk; called in offset order.
     *
     * @param header holds the batch's header (see {@link io.mlog.records.BatchHeader}) or the whole
     *     of a marker, valid during the call
     * @param at where the header starts
     */
    void replay(ByteBuffer header, int at);

    /** Adds a batch that a follower has just copied from its leader. */
    default void copied(ByteBuffer batches, int at) {
        replay(batches, at);
    }
}
