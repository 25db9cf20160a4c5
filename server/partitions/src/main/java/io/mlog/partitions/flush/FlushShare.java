package io.mlog.partitions.flush;

/**
 * The part of a {@link FlushTarget} in a flush of the whole disk. Any thread must end it, once;
 * until then the target's log is not truncated.
 */
public interface FlushShare {
    /** Whether some data is not on disk yet; otherwise the flush can be ended at once. */
    boolean needsDisk();

    /** Whether {@link #end} waits for the disk, too. */
    boolean endWaits();

    /** Forces the target's own files, in place of the whole disk. Blocks. */
    void force();

    /**
     * Ends the flush: all records appended before it began are on disk, or {@link #force} has
     * failed. Notifies the waiting requests.
     *
     * @return how many records became durable
     */
    long end();
}
