package io.mlog.storage.compaction;

import io.mlog.records.AbortedTransaction;
import io.mlog.storage.file.Damage;
import io.mlog.storage.segment.CorruptBatchException;
import io.mlog.storage.segment.LogContext;
import io.mlog.storage.segment.Segment;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The parts of a log that a {@link CompactionRun} needs. */
public interface CompactedLog {
    /** Directory and shared services of the log. */
    LogContext context();

    /** The reason why the log is offline, empty while it is online. */
    Optional<String> offlineReason();

    /**
     * Replaces old segments by the new one that was made from them, durably.
     *
     * @param written forced and sealed
     * @return false when the old segments do not belong to the log any more: nothing was done
     */
    boolean replace(List<Segment> old, Segment written) throws IOException;

    /** The aborted transactions with batches in the segment; empty when it has left the log. */
    Optional<List<AbortedTransaction>> aborted(Segment segment)
            throws IOException, CorruptBatchException;

    /** Frees the space of replaced segments that no reader holds any more. */
    void reap();

    /**
     * Notes how far the log is clean.
     *
     * @param cutsAtPlan number of truncations when the compaction was planned; if there were more
     *     since, nothing is noted
     */
    void cleanedUpTo(CleanerOffset next, int cutsAtPlan);

    /** Notes damage; the damaged records are not served any more. */
    void damaged(Damage damage);

    /** Notes why the log cannot be compacted; it stays as it is. */
    void uncleanable(Damage why);
}
