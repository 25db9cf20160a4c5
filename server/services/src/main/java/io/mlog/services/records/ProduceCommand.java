package io.mlog.services.records;

import io.mlog.model.Acks;
import io.mlog.model.TopicPartition;
import io.mlog.services.security.Caller;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Record batches to append, one run of batches for each partition.
 *
 * @param timeoutMs for {@link Acks#ALL}: how long to wait for the high watermark, from the call on
 * @param transaction null for a producer without a transactional id
 * @param caller the producer, whose WRITE permission on the topics has been checked
 * @param strict whether to reject what Kafka's producers may send: a condition or an ID that the
 *     topic does not check, and an ID that a different record already has
 */
public record ProduceCommand(
        Acks acks,
        int timeoutMs,
        List<PartitionBatches> partitions,
        @Nullable InTransaction transaction,
        Caller caller,
        boolean strict) {
    /** Batches of a Kafka producer. */
    public ProduceCommand(
            Acks acks,
            int timeoutMs,
            List<PartitionBatches> partitions,
            @Nullable InTransaction transaction,
            Caller caller) {
        this(acks, timeoutMs, partitions, transaction, caller, false);
    }

    /** Batches of the broker itself. */
    public ProduceCommand(
            Acks acks,
            int timeoutMs,
            List<PartitionBatches> partitions,
            @Nullable InTransaction transaction) {
        this(acks, timeoutMs, partitions, transaction, Caller.UNRESTRICTED);
    }

    /** The same outside of a transaction. */
    public ProduceCommand(Acks acks, int timeoutMs, List<PartitionBatches> partitions) {
        this(acks, timeoutMs, partitions, null);
    }

    /**
     * The transaction of the batches.
     *
     * @param adds see {@link io.mlog.services.transactions.Enlistment}
     */
    public record InTransaction(String transactionalId, boolean adds) {}

    /**
     * The batches for one partition.
     *
     * @param batches whole record batches v2 between position and limit; writable, since base
     *     offset and leader epoch are assigned in place. Used only during the call.
     * @param maxBatches most batches allowed: Kafka's Produce v3+ allows one
     */
    public record PartitionBatches(TopicPartition partition, ByteBuffer batches, int maxBatches) {}
}
