package io.mlog.services.remote;

import io.mlog.model.TopicIdPartition;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * This cluster's backup in the remote store. Any thread; does not block. Futures fail with {@link
 * io.mlog.model.MlogException}.
 */
public interface BackupService {
    /**
     * Advances a run that uploads everything acknowledged before it. An unknown ID starts one. The
     * run fails at its end if a topic is neither backed up nor has opted out.
     *
     * @param allTopics whether a new run first makes the backup the default of all topics
     */
    CompletableFuture<Progress> backUp(long run, boolean allTopics);

    /** Asks all leaders for the oldest data that is not uploaded. */
    CompletableFuture<Age> age();

    /**
     * Reports this broker's uploads, and starts the wanted ones now.
     *
     * @param backupIndex the metadata index that the controller's backup is to reach
     */
    Uploads sync(List<End> wanted, long backupIndex);

    /** The state of a run. It is done when it waits for nothing. */
    record Progress(
            long run,
            int partitions,
            int completed,
            Optional<String> waitingFor,
            List<String> notCovered) {}

    /**
     * The age of the backup.
     *
     * @param ms empty without a remote store
     * @param unknown the number of partitions that no leader reported
     */
    record Age(OptionalLong ms, int unknown) {}

    /** An offset of a partition in a leader epoch. */
    record End(TopicIdPartition partition, int leaderEpoch, long offset) {}

    /**
     * The uploads of one broker, or of several.
     *
     * @param ends the log end offset of each led partition that is backed up; 0 if the local log is
     *     empty
     * @param backupIndex of the last backup of the metadata; -1 if there is none
     * @param busy whether wanted records are being uploaded
     * @param staying the IDs of the brokers that have a remote store and are not stopping
     * @param damaged a partition of which the store has lost objects
     */
    record Uploads(
            List<End> ends,
            long ageMs,
            long backupIndex,
            boolean busy,
            Optional<String> problem,
            List<Integer> staying,
            Optional<String> damaged) {}
}
