package io.mlog.core.metadata.image;

import java.util.List;
import java.util.stream.Stream;

/**
 * The backup from which this cluster was restored, or is being restored.
 *
 * @param source ID of the cluster that wrote the backup
 * @param backupIndex the last command that the backup contains
 * @param backupTimeMs when the backup was written
 * @param ancestors the clusters that the source had taken over
 * @param firstProducerId lower producer IDs may be in the restored logs
 * @param finished false while the cluster is closed to writes
 * @param takenOver whether an operator has declared that the source never runs again
 */
public record RestoreState(
        String source,
        long backupIndex,
        long backupTimeMs,
        List<String> ancestors,
        long firstProducerId,
        boolean finished,
        boolean takenOver) {

    public RestoreState {
        ancestors = List.copyOf(ancestors);
    }

    /** The other clusters whose unused objects this cluster may delete. */
    public List<String> inherited() {
        return finished && takenOver
                ? Stream.concat(Stream.of(source), ancestors.stream()).toList()
                : List.of();
    }

    public RestoreState asFinished() {
        return new RestoreState(
                source, backupIndex, backupTimeMs, ancestors, firstProducerId, true, takenOver);
    }

    public RestoreState asTakenOver() {
        return new RestoreState(
                source, backupIndex, backupTimeMs, ancestors, firstProducerId, finished, true);
    }
}
