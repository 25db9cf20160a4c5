package io.mlog.cli.records;

import io.mlog.client.Acknowledged;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the unacknowledged input to what the partitions can have in flight. More would only wait in
 * the producer's buffer, where each garbage collection copies it. Guarded by its own monitor.
 */
final class ReadAhead {
    /** The producer's five batches in flight and its open batch, of 256 KiB each. */
    static final long PARTITION_BYTES = 6 * (256 << 10);

    /** The objects of a record, which outweigh a short line. */
    static final int RECORD_BYTES = 200;

    /** The partitions that have acknowledged a record. */
    private final BitSet partitions = new BitSet();

    private long maxBytes = PARTITION_BYTES;
    private long pendingBytes;

    /** Counts a record that was sent. At the limit, waits until a quarter of it is free again. */
    synchronized void sent(int sizeBytes) {
        pendingBytes += sizeBytes + (long) RECORD_BYTES;
        if (pendingBytes <= maxBytes) {
            return;
        }
        try {
            while (isMostlyFull()) {
                wait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** A record was acknowledged, or has failed. This may precede {@link #sent}. */
    synchronized void settled(int sizeBytes, @Nullable Acknowledged where) {
        boolean wasMostlyFull = isMostlyFull();
        pendingBytes -= sizeBytes + (long) RECORD_BYTES;
        if (where != null && !partitions.get(where.partition().partition())) {
            partitions.set(where.partition().partition());
            maxBytes = PARTITION_BYTES * partitions.cardinality();
        }
        if (wasMostlyFull && !isMostlyFull()) {
            notifyAll();
        }
    }

    private boolean isMostlyFull() {
        return pendingBytes > maxBytes / 4 * 3;
    }
}
