package io.mlog.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A record that was read: {@code {"offset":5,"timestampMs":1764000000000,"value":"…base64…"}}.
 *
 * @param timestampMs ms since the epoch, -1 when the record has none
 * @param key null for none
 * @param value null for a tombstone
 * @param headers in order
 */
public record FetchedRecord(
        long offset,
        @Default("-1") long timestampMs,
        @OmitDefault @Nullable Bytes key,
        @Default @Nullable Bytes value,
        @OmitDefault List<RecordHeader> headers) {
    public FetchedRecord {
        headers = List.copyOf(headers);
    }
}
