package io.mlog.services;

/**
 * The part of a {@link PartitionStatus} that is cheap enough to ask of every partition.
 *
 * @param unremarkable true only when the status has neither a problem nor an open transaction
 */
public record LogSummary(
        long logStartOffset, long highWatermark, long sizeBytes, boolean unremarkable) {}
