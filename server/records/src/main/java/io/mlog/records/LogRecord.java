package io.mlog.records;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A record that was read from a batch. Key, value and header values are views of the batch's bytes
 * (or of their decompressed form): do not write to them; they are valid only as long as the batch's
 * buffer does not change.
 *
 * @param offset its offset in the log
 * @param timestampMs ms since the epoch, -1 when it has none; the broker's timestamp when the batch
 *     uses log append time
 * @param key bytes between position and limit, or null
 * @param value bytes between position and limit, or null
 */
public record LogRecord(
        long offset,
        long timestampMs,
        @Nullable ByteBuffer key,
        @Nullable ByteBuffer value,
        List<RecordHeader> headers) {
    public LogRecord {
        headers = List.copyOf(headers);
    }
}
