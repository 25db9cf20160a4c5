package io.mlog.client;

import io.mlog.protocol.NewRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * The buffered records of one partition: senders' threads add them, the event loop takes them in
 * batches. Guarded by its own lock, held briefly. {@link BufferedBytes} limits its size.
 *
 * <p>A batch may be taken when it is full or its linger time is over; until then it grows.
 */
final class RecordBuffer {
    /** Usual upper limit of a record's size in a batch besides its key, value and headers. */
    private static final int RECORD_OVERHEAD_BYTES = 12;

    /** Memory of a waiting record besides its bytes. */
    private static final int RECORD_MEMORY_BYTES = 100;

    private final ProducerConfig config;
    private final LongSupplier topicBatchBytes;
    private final LongSupplier clock;
    private final ArrayDeque<OutgoingBatch> batches = new ArrayDeque<>();
    private boolean lastIsOpen;
    private boolean closed;

    RecordBuffer(ProducerConfig config, LongSupplier topicBatchBytes, LongSupplier clock) {
        this.config = config;
        this.topicBatchBytes = topicBatchBytes;
        this.clock = clock;
    }

    /**
     * The result of adding a record.
     *
     * @param wake whether the event loop must check the buffer: the first record of a batch, or a
     *     full batch
     */
    record Added(CompletableFuture<Acknowledged> acknowledgement, boolean wake) {}

    /** What a record of this size reserves in {@link BufferedBytes}. */
    static long reservedBytes(int sizeBytes) {
        return sizeBytes + (long) RECORD_MEMORY_BYTES;
    }

    /**
     * Adds a record; empty when the buffer is closed.
     *
     * @param pinned whether the application chose the partition
     */
    synchronized Optional<Added> add(NewRecord record, int sizeBytes, boolean pinned) {
        if (closed) {
            return Optional.empty();
        }
        int recordBytes = sizeBytes + RECORD_OVERHEAD_BYTES;
        long maxBytes = Math.min(config.maxBatchBytes(), topicBatchBytes.getAsLong());
        boolean first = !lastIsOpen;
        if (lastIsOpen && batches.getLast().bytes() + recordBytes > maxBytes) {
            first = true;
        }
        if (first) {
            batches.add(
                    new OutgoingBatch(
                            Deadline.in(config.deliveryTimeout().toMillis(), clock),
                            clock.getAsLong()));
        }
        OutgoingBatch batch = batches.getLast();
        CompletableFuture<Acknowledged> acknowledgement =
                batch.add(record, recordBytes, reservedBytes(sizeBytes));
        if (pinned) {
            batch.pinLast();
        }
        boolean full = batch.count() >= config.maxBatchRecords() || batch.bytes() >= maxBytes;
        lastIsOpen = !full;
        return Optional.of(new Added(acknowledgement, first || full));
    }

    /** Takes the next batch that may be sent, and seals it. */
    synchronized Optional<OutgoingBatch> take() {
        if (batches.isEmpty()) {
            return Optional.empty();
        }
        boolean open = lastIsOpen && batches.size() == 1;
        if (open && lingerLeftNanos() > 0) {
            return Optional.empty();
        }
        if (open) {
            lastIsOpen = false;
        }
        return Optional.of(batches.remove());
    }

    /** Remaining linger time of the open batch, in ns; empty when none lingers. */
    synchronized OptionalLong untilNext() {
        return lastIsOpen && batches.size() == 1
                ? OptionalLong.of(Math.max(0, lingerLeftNanos()))
                : OptionalLong.empty();
    }

    /** Ends the linger time of all batches, and lists those that were not taken. */
    synchronized List<OutgoingBatch> seal() {
        lastIsOpen = false;
        return new ArrayList<>(batches);
    }

    /** Seals all batches, accepts no more records, and returns the remaining batches. */
    synchronized List<OutgoingBatch> close() {
        closed = true;
        return drain();
    }

    /** Removes and returns the batches that were not taken. */
    synchronized List<OutgoingBatch> drain() {
        List<OutgoingBatch> left = seal();
        batches.clear();
        return left;
    }

    private long lingerLeftNanos() {
        return batches.getFirst().openedNanos() + config.linger().toNanos() - clock.getAsLong();
    }
}
