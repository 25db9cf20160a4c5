package io.mlog.services.records;

import io.mlog.model.ErrorCode;
import io.mlog.model.OffsetAndEpoch;
import io.mlog.model.TopicPartition;
import io.mlog.records.AbortedTransaction;
import io.mlog.records.RecordsSlice;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The result of a fetch for one partition.
 *
 * @param message the message for the client, null when {@code error} is NONE
 * @param highWatermark first offset not yet committed, -1 when unknown
 * @param lastStableOffset first offset that a read_committed consumer may not see, -1 when unknown
 * @param logStartOffset first offset still readable, -1 when unknown
 * @param divergence when the reader's log and this one differ below the wanted offset: the largest
 *     epoch of this log at or below its last fetched epoch, and the offset where that one ended.
 *     Nothing is read then.
 * @param records batches from the one that holds the wanted offset on; its first records may lie
 *     below that offset. The receiver owns them.
 * @param aborted the aborted transactions among them, for {@link Isolation#READ_COMMITTED}
 */
public record PartitionFetched(
        TopicPartition partition,
        ErrorCode error,
        @Nullable String message,
        long highWatermark,
        long lastStableOffset,
        long logStartOffset,
        Optional<OffsetAndEpoch> divergence,
        RecordsSlice records,
        List<AbortedTransaction> aborted) {
    /** The answer with the found records, which may be none. */
    public static PartitionFetched found(
            TopicPartition partition,
            long highWatermark,
            long lastStableOffset,
            long logStartOffset,
            RecordsSlice records) {
        return new PartitionFetched(
                partition,
                ErrorCode.NONE,
                null,
                highWatermark,
                lastStableOffset,
                logStartOffset,
                Optional.empty(),
                records,
                List.of());
    }

    /** The answer when nothing can be read. */
    public static PartitionFetched refused(
            TopicPartition partition, ErrorCode error, String message) {
        return new PartitionFetched(
                partition,
                error,
                message,
                -1,
                -1,
                -1,
                Optional.empty(),
                RecordsSlice.EMPTY,
                List.of());
    }
}
