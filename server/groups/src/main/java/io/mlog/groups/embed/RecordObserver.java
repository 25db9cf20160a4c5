package io.mlog.groups.embed;

import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;

/**
 * Receives every record of groups and offsets that this broker's coordinators load or write. For
 * one partition one call at a time, on threads of the coordinator: it does not block.
 */
public interface RecordObserver {
    /** The partition is read from its beginning; earlier records of it are void. */
    void loading(int partition);

    /** A record was read; it was written at that time. */
    void loaded(int partition, long atMs, CoordinatorRecord record);

    /** The whole partition was read, in that leadership of this broker. */
    void loadingEnds(int partition, int leaderEpoch);

    /** A record was written; it may not be committed yet. */
    void written(int partition, long atMs, CoordinatorRecord record);

    /** A record of a producer's transaction was read or written; it does not count yet. */
    void staged(int partition, long producerId, CoordinatorRecord record);

    /** The marker of that transaction was read or written. */
    void ended(int partition, long producerId, long atMs, boolean commit);

    /** The last record of a batch was passed. */
    void batchEnds(int partition);
}
