package io.mlog.groups.embed;

import java.util.Optional;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * The part of loading and writing that differs between the embedded coordinators: which records are
 * replayed, and how their memory is counted.
 */
public interface CoordinatorRecords {
    /**
     * Reads the whole partition into an empty state, on the loader's executor.
     *
     * @return what to do before the state is served; empty to start again with an empty state
     */
    Optional<Runnable> replay(CoordinatorLoad load);

    /** Operations that are scheduled from now on find the loaded state. Must not block. */
    default void serving(int partition) {}

    /** The coordinator is about to append the records, whose headers may still be changed. */
    default void appending(MemoryRecords records) {}

    /** The coordinator has appended records to the state of that load. Must not block. */
    void appended(CoordinatorLoad load, MemoryRecords records);

    /** The partition has no state any more. Must not block. */
    void unloaded(int partition, boolean loadFollows);
}
