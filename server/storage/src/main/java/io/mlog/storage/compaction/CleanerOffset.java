package io.mlog.storage.compaction;

/**
 * How far a log was compacted.
 *
 * @param offset first dirty offset: below it no two records have the same key
 * @param deleteHorizonMs when the first tombstones below it may be removed, ms since the epoch;
 *     {@link #NO_TOMBSTONES} when there are none
 */
public record CleanerOffset(long offset, long deleteHorizonMs) {
    public static final long NO_TOMBSTONES = Long.MAX_VALUE;
    public static final CleanerOffset NOTHING = new CleanerOffset(0, NO_TOMBSTONES);

    /** The same for a log whose records at and above {@code end} are gone. */
    public CleanerOffset endingAt(long end) {
        return end < offset ? new CleanerOffset(end, deleteHorizonMs) : this;
    }
}
