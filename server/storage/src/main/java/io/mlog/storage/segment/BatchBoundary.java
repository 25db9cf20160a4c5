package io.mlog.storage.segment;

/**
 * A place between two batches of a segment.
 *
 * @param offset of the record after it
 * @param position in the segment's file
 */
public record BatchBoundary(long offset, int position) {}
