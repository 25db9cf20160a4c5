package io.mlog.tiering.backup;

import java.util.List;
import java.util.OptionalLong;

/** Why the collector keeps objects for another cluster, until an operator releases that cluster. */
public sealed interface ClaimReport {
    String cluster();

    /**
     * The cluster reads records from this cluster's objects.
     *
     * @param claimedMs when its restore began; empty if that is unknown
     */
    record Used(String cluster, OptionalLong claimedMs, long bytes, boolean restoring)
            implements ClaimReport {}

    /** What the cluster uses cannot be read. */
    record Unreadable(String cluster, String problem) implements ClaimReport {}

    /** The cluster was taken over, but has run since the restored backup. */
    record Returned(String cluster) implements ClaimReport {}

    /** The cluster was taken over, but has records that the restore did not bring back. */
    record Unrestored(String cluster, int partitions) implements ClaimReport {}

    /**
     * The cluster is this one. The voters that a quorum recovery has lost may have uploaded records
     * that it lacks.
     *
     * @param examples some of the partitions, each with its directory
     */
    record Recovered(String cluster, int partitions, List<String> examples)
            implements ClaimReport {}
}
