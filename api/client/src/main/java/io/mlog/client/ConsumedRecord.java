package io.mlog.client;

import io.mlog.model.TopicPartition;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.RecordHeader;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A consumed record with its partition and offset.
 *
 * @param timestampMs ms since the epoch, or -1 if the record has no timestamp
 * @param key null if the record has no key
 * @param value null for a tombstone
 * @param headers the headers, in order
 */
public record ConsumedRecord(
        TopicPartition partition,
        long offset,
        long timestampMs,
        @Nullable Bytes key,
        @Nullable Bytes value,
        List<RecordHeader> headers) {
    public ConsumedRecord {
        headers = List.copyOf(headers);
    }

    static ConsumedRecord of(TopicPartition partition, FetchedRecord record) {
        return new ConsumedRecord(
                partition,
                record.offset(),
                record.timestampMs(),
                record.key(),
                record.value(),
                record.headers());
    }
}
