package io.mlog.records;

/**
 * The transactional batches of one producer between two offsets of a partition, which readers of
 * committed records leave out.
 *
 * @param firstOffset of its first batch in the segment that is read
 * @param markerOffset of the marker that aborted it
 */
public record AbortedTransaction(long producerId, long firstOffset, long markerOffset) {}
