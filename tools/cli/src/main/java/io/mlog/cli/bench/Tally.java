package io.mlog.cli.bench;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * What the producer and the consumers of one run have seen. Any thread.
 *
 * <p>A record's value starts with the run's ID, the record's number in its partition, and the time
 * at which it was due. Each has 8 bytes.
 */
final class Tally {
    static final int HEADER_BYTES = 24;

    final Latencies acknowledgements = new Latencies();
    final Latencies deliveries = new Latencies();
    final LongAdder sent = new LongAdder();
    final LongAdder acknowledged = new LongAdder();
    final LongAdder failed = new LongAdder();
    final LongAdder read = new LongAdder();

    private final long runId;
    private final List<DeliveryCheck> partitions;
    private final AtomicReference<@Nullable Exception> firstFailure = new AtomicReference<>();
    private final AtomicReference<@Nullable Exception> fatal = new AtomicReference<>();

    /** Records that are due at or after this time count. Set before the first record is sent. */
    private volatile long measuredFromNanos;

    Tally(long runId, List<Long> endOffsets) {
        this.runId = runId;
        this.partitions = endOffsets.stream().map(DeliveryCheck::new).toList();
    }

    List<DeliveryCheck> partitions() {
        return partitions;
    }

    void measureFrom(long nanos) {
        measuredFromNanos = nanos;
    }

    /** Writes the header of a record's value. */
    void stamp(byte[] value, long number, long dueNanos) {
        ByteBuffer.wrap(value).putLong(runId).putLong(number).putLong(dueNanos);
    }

    void acknowledged(int partition, long number, long dueNanos) {
        acknowledgements.record(System.nanoTime() - dueNanos, dueNanos - measuredFromNanos >= 0);
        partitions.get(partition).acknowledged(number);
        acknowledged.increment();
    }

    /** A record was not acknowledged; the run continues. */
    void failed(Exception why) {
        firstFailure.compareAndSet(null, why);
        failed.increment();
    }

    /** Takes a record that a consumer received at {@code nanos}. Other records are ignored. */
    void received(int partition, long offset, byte @Nullable [] value, long nanos) {
        if (value == null || value.length < HEADER_BYTES || partition >= partitions.size()) {
            return;
        }
        ByteBuffer header = ByteBuffer.wrap(value);
        if (header.getLong() == runId && partitions.get(partition).read(offset, header.getLong())) {
            long dueNanos = header.getLong();
            deliveries.record(nanos - dueNanos, dueNanos - measuredFromNanos >= 0);
            read.increment();
        }
    }

    /** Ends the run, because a retry cannot help. */
    void abort(Exception why) {
        fatal.compareAndSet(null, why);
    }

    @Nullable Exception abortedBy() {
        return fatal.get();
    }

    @Nullable Exception firstFailure() {
        return firstFailure.get();
    }

    boolean isAllRead() {
        return partitions.stream().allMatch(DeliveryCheck::isRead);
    }

    DeliveryCheck.Faults faults() {
        return partitions.stream()
                .map(DeliveryCheck::faults)
                .reduce(DeliveryCheck.Faults.NONE, DeliveryCheck.Faults::plus);
    }
}
