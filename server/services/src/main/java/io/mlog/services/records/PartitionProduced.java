package io.mlog.services.records;

import io.mlog.model.ErrorCode;
import io.mlog.model.TopicPartition;
import io.mlog.records.BadRecords;
import io.mlog.records.BadRecords.BadRecord;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a produce for one partition.
 *
 * @param message the message for the client, null when {@code error} is NONE
 * @param baseOffset offset of the first record, -1 on an error; for a duplicate from an idempotent
 *     producer the original offset
 * @param lastOffset offset of the last record, -1 on an error
 * @param logAppendTimeMs the broker's timestamp if the topic uses it, otherwise -1
 * @param logStartOffset first offset still readable, -1 when unknown
 * @param badRecords the records for which the others were refused, too; empty when it was not for
 *     single records
 * @param duplicates the records that were dropped because of their IDs, in their order
 * @param currentOffset the stored record that caused CONDITION_FAILED or ID_REUSED, if there is one
 */
public record PartitionProduced(
        TopicPartition partition,
        ErrorCode error,
        @Nullable String message,
        long baseOffset,
        long lastOffset,
        long logAppendTimeMs,
        long logStartOffset,
        List<BadRecord> badRecords,
        List<Duplicate> duplicates,
        OptionalLong currentOffset) {
    /**
     * A record whose ID an earlier record has.
     *
     * @param index in the batch, from 0
     * @param offset of the earlier record
     * @param timestampMs of the earlier record
     */
    public record Duplicate(int index, long offset, long timestampMs) {}

    /** An outcome in which conditions and IDs play no part. */
    public PartitionProduced(
            TopicPartition partition,
            ErrorCode error,
            @Nullable String message,
            long baseOffset,
            long lastOffset,
            long logAppendTimeMs,
            long logStartOffset,
            List<BadRecord> badRecords) {
        this(
                partition,
                error,
                message,
                baseOffset,
                lastOffset,
                logAppendTimeMs,
                logStartOffset,
                badRecords,
                List.of(),
                OptionalLong.empty());
    }

    /** The answer for batches that were refused. */
    public static PartitionProduced refused(
            TopicPartition partition, ErrorCode error, String message) {
        return new PartitionProduced(partition, error, message, -1, -1, -1, -1, List.of());
    }

    /** The answer for a batch that was refused for some of its records. */
    public static PartitionProduced refused(TopicPartition partition, BadRecords bad) {
        return new PartitionProduced(
                partition, bad.code(), bad.message(), -1, -1, -1, -1, bad.records());
    }
}
