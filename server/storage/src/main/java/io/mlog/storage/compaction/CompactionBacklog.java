package io.mlog.storage.compaction;

/**
 * How much of a log there is to compact.
 *
 * @param cleanBytes size of the part that was compacted before
 * @param dirtyBytes size of the part after it, up to where compaction may go
 * @param overdue whether the log must be compacted whatever the ratio: it has been dirty for longer
 *     than {@code max.compaction.lag.ms}, or has tombstones that are to be removed
 */
public record CompactionBacklog(long cleanBytes, long dirtyBytes, boolean overdue) {
    /** Nothing to compact. */
    public static final CompactionBacklog NONE = new CompactionBacklog(0, 0, false);

    /** Share of the dirty bytes, 0 to 1. */
    public double ratio() {
        return dirtyBytes == 0 ? 0 : (double) dirtyBytes / (cleanBytes + dirtyBytes);
    }

    /** Whether compaction is due. */
    public boolean isDue(CompactionConfig config) {
        return overdue || ratio() > config.minDirtyRatio();
    }
}
