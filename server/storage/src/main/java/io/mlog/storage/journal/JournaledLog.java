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
}
