package io.mlog.services.records;

/**
 * The part of a {@link PartitionStatus} that is cheap enough to ask of every partition.
 *
 * @param unremarkable true only when the status has neither a problem nor an open transaction
 * @param uploadLagMs how long the oldest committed record has waited for its upload
 */
public record LogSummary(
        long logStartOffset,
        long highWatermark,
        long sizeBytes,
        boolean unremarkable,
        long remoteBytes,
        long uploadLagMs) {
    /** Of a partition that does not use the remote store. */
    public LogSummary(
            long logStartOffset, long highWatermark, long sizeBytes, boolean unremarkable) {
        this(logStartOffset, highWatermark, sizeBytes, unremarkable, 0, 0);
    }
}
