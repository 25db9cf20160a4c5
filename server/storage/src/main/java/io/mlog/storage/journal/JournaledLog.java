package io.mlog.storage.journal;

/** A log as the journal sees it. */
public interface JournaledLog {
    /** Always the same object. */
    LogEntries entries();

    /**
     * Makes everything that was appended so far durable in the segments, so that the journal's
     * entries for this log are not needed any more. Blocks.
     *
     * @throws io.mlog.model.MlogException if that failed; the journal then keeps the entries
     */
    void flushSegments();

    /**
     * Starts the writeback of the active segment, so that {@link #flushSegments} has less to write.
     * Makes nothing durable and never fails. May block.
     *
     * @param toEnd false leaves out the last pages, which further appends would change again
     * @return the size of the range that is not flushed yet, or 0 if nothing was started
     */
    int startWriteback(boolean toEnd);
}
