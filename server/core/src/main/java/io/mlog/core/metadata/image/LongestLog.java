package io.mlog.core.metadata.image;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the replica with the longest log, from the reports of the replicas.
 *
 * @param candidates broker ids, the preferred ones first: they win where logs are of equal length
 * @param logs all reported logs, also of replicas that are no candidates
 */
public record LongestLog(List<Integer> candidates, List<ReplicaLog> logs, LiveBrokers live) {
    /**
     * The longer log ends in a later epoch, or at a higher offset of the same epoch. Of equal ones
     * the first is taken.
     */
    private static final Comparator<ReplicaLog> LENGTH =
            Comparator.comparingInt(ReplicaLog::lastEpoch).thenComparingLong(ReplicaLog::endOffset);

    /** The longest log, once every candidate has reported: no later report can then be longer. */
    public Optional<Integer> ofAll() {
        boolean allTold =
                candidates.stream()
                        .allMatch(id ->
                                logOf(id)
                                        .filter(log -> !log.usable() || live.isActive(id))
                                        .isPresent());
        return allTold ? ofThoseThere() : Optional.empty();
    }

    /** The longest log reported so far, whether or not more reports may come. */
    public Optional<Integer> ofThoseThere() {
        return candidates.stream()
                .filter(live::isActive)
                .flatMap(id -> logOf(id).stream())
                .filter(ReplicaLog::usable)
                .max(LENGTH)
                .map(ReplicaLog::brokerId);
    }

    private Optional<ReplicaLog> logOf(int broker) {
        return logs.stream().filter(log -> log.brokerId() == broker).findFirst();
    }
}
