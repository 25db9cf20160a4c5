package io.mlog.records;

/**
 * The limits of a topic for batches from producers.
 *
 * @param maxBatchBytes most bytes of one batch, header included ({@code max.message.bytes}); at
 *     least {@link BatchHeader#SIZE}
 * @param maxBatches most batches of one request for a partition, at least 1
 * @param maxRecordBytes most bytes of a record after decompression, at least 1 ({@code
 *     max.decompressed.message.bytes})
 * @param maxPastMs how far a record's timestamp may lie before now, 0 or more; {@link
 *     Long#MAX_VALUE}: any ({@code message.timestamp.before.max.ms})
 * @param maxFutureMs how far a record's timestamp may lie after now, 0 or more; {@link
 *     Long#MAX_VALUE}: any ({@code message.timestamp.after.max.ms})
 */
public record BatchLimits(
        int maxBatchBytes, int maxBatches, int maxRecordBytes, long maxPastMs, long maxFutureMs) {
    public BatchLimits {
        boolean possible =
                maxBatchBytes >= BatchHeader.SIZE
                        && maxBatches >= 1
                        && maxRecordBytes >= 1
                        && maxPastMs >= 0
                        && maxFutureMs >= 0;
        if (!possible) {
            throw new IllegalArgumentException(
                    "invalid limits: batch size %s bytes, batch count %s, record size %s bytes, timestamps %s ms in the past and %s ms in the future"
                            .formatted(
                                    maxBatchBytes,
                                    maxBatches,
                                    maxRecordBytes,
                                    maxPastMs,
                                    maxFutureMs));
        }
    }

    /** Limits on size and number only. */
    public static BatchLimits anyTimestamp(int maxBatchBytes, int maxBatches) {
        return new BatchLimits(
                maxBatchBytes, maxBatches, Integer.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);
    }
}
