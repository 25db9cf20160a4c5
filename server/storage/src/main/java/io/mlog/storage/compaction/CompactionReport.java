package io.mlog.storage.compaction;

/**
 * The result of a compaction.
 *
 * @param reason why it ended early; empty when it did not
 * @param readBytes read from the disk, bytes that were read twice counted twice
 * @param writtenBytes written to the disk
 * @param keys different keys in the dirty part
 * @param whole whether the whole dirty part is clean now; otherwise the memory for keys was too
 *     small, and the next compaction continues
 */
public record CompactionReport(
        End end, String reason, long readBytes, long writtenBytes, long keys, boolean whole) {
    /** How a compaction ended. */
    public enum End {
        /** Normally. */
        DONE,
        /** The pace stopped it, or the log was truncated or closed meanwhile: no error. */
        STOPPED,
        /** The disk has no space for the new segments. */
        DISK_FULL,
        /** Part of the log cannot be read; another try would fail again. */
        UNCLEANABLE
    }
}
