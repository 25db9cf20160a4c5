package io.mlog.services.keys;

/**
 * The offsets that a read by key covers, and the limits of one page.
 *
 * @param fromOffset the first offset; one below the log start offset stands for that offset
 * @param endOffset the offset after the last one, or {@link KeyService#LOG_END}
 * @param maxBytes a page ends with the record that reaches this size
 */
public record KeyRange(long fromOffset, long endOffset, int maxRecords, int maxBytes) {
    /** A larger {@code maxBytes} has the effect of this value. */
    public static final int MAX_BYTES = 1 << 20;

    public KeyRange {
        if (maxRecords < 1 || maxBytes < 1) {
            throw new IllegalArgumentException(
                    "the limits of a page must be positive, but are %s records and %s bytes"
                            .formatted(maxRecords, maxBytes));
        }
        maxBytes = Math.min(maxBytes, MAX_BYTES);
    }
}
