package io.mlog.services.remote;

import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Rebuilds this cluster from another cluster's backup in the remote store. Any thread; does not
 * block. Futures fail with {@link io.mlog.model.MlogException}.
 */
public interface RestoreService {

    /** What the restore would do. Changes nothing. */
    CompletableFuture<Status> plan(Order order);

    /** Starts or continues the restore in the background, and returns its progress. */
    CompletableFuture<Status> advance(Order order);

    /** Stops keeping objects for a claimant, or for a cluster that was taken over. */
    CompletableFuture<Void> release(String cluster);

    /** The partitions that this broker leads and has rebuilt. */
    Served served();

    /** The backup of this cluster, from which another one can be restored. */
    BackupService backup();

    /**
     * Continues with this broker's store and this cluster's history, and returns what that gives
     * up.
     */
    CompletableFuture<List<String>> adoptStore(boolean dryRun);

    /**
     * What an operator asks for.
     *
     * @param from the URL of the remote store, optionally followed by the source's cluster ID
     * @param backupIndex empty for the newest intact backup
     * @param withoutRecords each a TOPIC or a TOPIC:PARTITION whose objects are not read, so that
     *     it comes back empty
     */
    record Order(
            String from,
            OptionalLong backupIndex,
            boolean takeOver,
            boolean withoutUsers,
            Set<String> withoutRecords) {
        public Order {
            withoutRecords = Set.copyOf(withoutRecords);
        }
    }

    /** The phases of a restore, in their order. */
    enum Phase {
        PLANNED,
        /** The topics are being created, and the cluster is closed to writes. */
        CREATING,
        /** Leaders are rebuilding their logs. */
        LOADING,
        DONE
    }

    /**
     * The state of a restore.
     *
     * @param completed the partitions that have passed the present phase
     * @param topics only in a plan
     * @param unchecked in a plan, the partitions whose objects are not checked yet
     * @param incomplete in a plan, the partitions with missing or unreadable objects
     */
    record Status(
            String source,
            long backupIndex,
            long backupAgeMs,
            Phase phase,
            int partitions,
            int completed,
            boolean takenOver,
            List<Topic> topics,
            List<String> warnings,
            int unchecked,
            int incomplete) {
        public Status {
            topics = List.copyOf(topics);
            warnings = List.copyOf(warnings);
        }

        /** With the result of checking the objects. */
        public Status checked(int left, int failed, List<String> problems) {
            return new Status(
                    source,
                    backupIndex,
                    backupAgeMs,
                    phase,
                    partitions,
                    completed,
                    takenOver,
                    topics,
                    Stream.concat(warnings.stream(), problems.stream()).toList(),
                    left,
                    failed);
        }
    }

    /**
     * A topic of the backup.
     *
     * @param withRecords false if it comes back empty
     * @param uploadAgeMs the time since its last upload; empty if there was none
     * @param leftOut the partitions that come back empty although the topic has records
     */
    record Topic(
            String name,
            int partitions,
            boolean withRecords,
            long bytes,
            OptionalLong uploadAgeMs,
            List<Integer> leftOut) {
        public Topic {
            leftOut = List.copyOf(leftOut);
        }
    }

    /**
     * How many partitions clients can use.
     *
     * @param problems why others cannot be rebuilt
     */
    record Served(int partitions, List<String> problems) {
        public Served {
            problems = List.copyOf(problems);
        }
    }
}
