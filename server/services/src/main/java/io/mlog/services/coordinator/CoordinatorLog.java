package io.mlog.services.coordinator;

import io.mlog.services.records.ProduceCommand;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/**
 * One partition of an internal topic as its coordinator sees it. The coordinator is its only
 * writer. Any thread; only {@link #read} may block, on a page that is not in memory.
 */
public interface CoordinatorLog {
    /** Largest record batch that {@link #append} takes, in bytes. */
    int maxBatchBytes();

    /** The leader epoch of this broker's present leadership; -1 while it does not lead. */
    int leaderEpoch();

    /**
     * Appends whole record batches (format v2, base offset 0 each), assigning offsets and leader
     * epoch in place, and returns the log end offset after them. They are committed once the high
     * watermark passes them, see {@link #onHighWatermark}.
     *
     * @param epoch the leader epoch under which the caller writes
     * @param batches from position to limit, on the heap; the caller reuses the buffer after this
     *     returns
     * @param raisesEpoch of a marker, see {@link io.mlog.services.transactions.MarkerCommand}
     * @throws io.mlog.model.MlogException NOT_LEADER when this broker does not lead in {@code
     *     epoch}; NOT_ENOUGH_REPLICAS, STORAGE errors as for any producer with acks=all. Nothing
     *     was appended
     */
    long append(int epoch, ByteBuffer batches, boolean raisesEpoch);

    /** The same for batches that are no markers. */
    default long append(int epoch, ByteBuffer batches) {
        return append(epoch, batches, false);
    }

    /**
     * Completes once that producer's transactional batches may be appended, since its transaction
     * has this partition. Fails with what a producer would be told.
     */
    CompletableFuture<Void> enlist(
            ProduceCommand.InTransaction transaction, long producerId, short epoch);

    /** First offset that can be read. */
    long startOffset();

    /** The offset that the next record will get. */
    long endOffset();

    /** First offset not yet committed. */
    long highWatermark();

    /**
     * Whole batches from the one that contains {@code offset} on, the uncommitted tail included; at
     * least one batch even when it is larger than {@code maxBytes}; empty at the log end. After
     * compaction the first batch may begin beyond {@code offset}. The caller owns the buffer.
     *
     * @throws io.mlog.model.MlogException when the log cannot be read
     */
    ByteBuffer read(long offset, int maxBytes);

    /**
     * Calls {@code listener} with the present high watermark and whenever it moves, in order, never
     * two calls at once, on a thread that must not be blocked. There are no calls after this broker
     * stops leading in {@code epoch}, nor after the registration is closed.
     */
    Registration onHighWatermark(int epoch, LongConsumer listener);

    /** Ends the registration; idempotent, does not block. */
    interface Registration extends AutoCloseable {
        @Override
        void close();
    }
}
