package io.mlog.partitions.flush;

import io.mlog.storage.journal.JournalRound;
import org.jspecify.annotations.Nullable;

/** Something that a {@link Flusher} makes durable: a partition. */
public interface FlushTarget extends Prefetchable {
    /**
     * Forces all appended records to disk and notifies the waiting requests. Runs on a flusher
     * thread, never twice at a time for one target. Handles its own failures: an exception from
     * here is a bug.
     *
     * @return how many records became durable, for the metrics; 0 when there was nothing to do
     */
    long flush();

    /** Whether {@link #addTo} is worth a try. A journal is created only for such targets. */
    default boolean usesJournal() {
        return false;
    }

    /**
     * Copies the records that are not durable yet into a round of the journal, instead of a {@link
     * #flush}. Does not wait for the disk.
     *
     * @return null if {@link #flush} must be called instead
     */
    default @Nullable JournaledFlush addTo(JournalRound round) {
        return null;
    }

    /** About how many appended bytes a flush would make durable. Any thread. */
    default long pendingBytes() {
        return 0;
    }

    /** The target's scheduling state; only the flusher uses it. */
    FlushTicket ticket();
}
