package io.mlog.storage.recovery;

/**
 * A place in a log: the end of a batch in one of its segments.
 *
 * @param segmentBase base offset of the segment
 * @param position in its file
 * @param offset of the record after it
 */
public record LogPosition(long segmentBase, int position, long offset) {}
