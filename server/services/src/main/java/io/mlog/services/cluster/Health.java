package io.mlog.services.cluster;

import java.util.List;

/**
 * A broker's view of its own health.
 *
 * @param serves false when it can neither read nor write anything, or is a cluster of one beside
 *     another cluster
 * @param problems the known problems
 */
public record Health(boolean serves, List<Problem> problems) {
    /** No known problem. */
    public static final Health WELL = new Health(true, List.of());

    public Health {
        problems = List.copyOf(problems);
    }

    /**
     * A problem.
     *
     * @param sentence for people, with the remedy if there is one; no full stop
     */
    public record Problem(Kind kind, String sentence) {}

    /** The kinds of problems, the most serious first. */
    public enum Kind {
        /** Nodes of another cluster contact this broker: the cluster may be split in two. */
        OTHER_CLUSTER,

        /** The disk has not finished a write for seconds. */
        DISK_STALLED,
        /** There is no space left for records. */
        DISK_FULL,
        /** Files cannot be opened, because the process has no file descriptor left. */
        NO_FILE_DESCRIPTORS,
        /** No metadata has arrived for seconds, so nothing is written. */
        CUT_OFF,
        /** A restore from a backup is in progress, so nothing is written. */
        RESTORING,
        /** Replicas of this broker cannot be used. */
        OFFLINE_REPLICAS,
        /** Partitions of which this broker has a replica have no leader. */
        LEADERLESS_PARTITIONS,
        /**
         * Partitions that this broker leads refuse acks=all because too few replicas are in sync.
         */
        TOO_FEW_IN_SYNC,

        /** A kind of state is near its share of the memory budget, or beyond it. */
        MEMORY_LIMIT
    }

    /** Only the sentences. */
    public List<String> sentences() {
        return problems.stream().map(Problem::sentence).toList();
    }
}
