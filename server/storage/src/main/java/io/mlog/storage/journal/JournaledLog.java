package io.mlog.storage.journal;

import io.mlog.storage.file.PartitionName;

/** A log as the journal sees it. */
public interface JournaledLog {
    PartitionName name();

    /**
     * Makes everything that was appended so far durable in the segments, so that the journal's
     * entries for this log are not needed any more. Blocks.
     *
     * @throws io.mlog.model.MlogException if that failed; the journal then keeps the entries
     */
    void flushSegments();
}
