package io.mlog.services.shares;

import io.mlog.model.ErrorCode;
import io.mlog.model.TopicPartition;
import io.mlog.records.RecordsSlice;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a share fetch for one partition.
 *
 * @param message for the client; null when {@code error} is NONE
 * @param records whole batches, which may also contain records that were not acquired. The receiver
 *     owns them
 * @param ranges the acquired offsets, ascending. Offsets without a record, and those of transaction
 *     markers, must be acknowledged as {@link Acknowledgement#GAP}
 */
public record AcquiredRecords(
        TopicPartition partition,
        ErrorCode error,
        @Nullable String message,
        RecordsSlice records,
        List<Range> ranges) {

    /** Offsets that were acquired for the same time, the first delivery being 1. */
    public record Range(long firstOffset, long lastOffset, int deliveryCount) {}

    /** The result for a partition that cannot be read. */
    public static AcquiredRecords failed(
            TopicPartition partition, ErrorCode error, String message) {
        return new AcquiredRecords(partition, error, message, RecordsSlice.EMPTY, List.of());
    }
}
