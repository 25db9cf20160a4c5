package io.mlog.services.records;

import io.mlog.model.ErrorCode;
import io.mlog.model.TopicPartition;
import io.mlog.records.BadRecords;
import io.mlog.records.BadRecords.BadRecord;
import java.util.List;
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
 */
public record PartitionProduced(
        TopicPartition partition,
        ErrorCode error,
        @Nullable String message,
        long baseOffset,
        long lastOffset,
        long logAppendTimeMs,
        long logStartOffset,
        List<BadRecord> badRecords) {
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
