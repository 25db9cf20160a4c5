package io.mlog.core.metadata.image;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * How the transactions end that are open in the logs of a deleted or undeleted topic, from metadata
 * version 13 on.
 *
 * <p>A coordinator that cannot write a marker, because the topic is deleted, records the outcome
 * here instead. That succeeds only until the undeletion, so every transaction gets either a
 * recorded outcome or its marker. The leaders of the undeleted topic write the markers for recorded
 * outcomes, and leave all other transactions to their coordinators.
 *
 * @param abortBelow by partition, a leader epoch. No coordinator ends the transactions that began
 *     in a lower epoch, so they are aborted. It is the first epoch after an undeletion exactly if
 *     no member of the last ISR had kept the log.
 * @param outcomes oldest first. The first one that covers a transaction applies.
 */
public record KeptTransactions(Map<Integer, Integer> abortBelow, List<Outcome> outcomes) {
    public static final KeptTransactions NONE = new KeptTransactions(Map.of(), List.of());

    /**
     * The end of the producer's transaction that was open at one deletion.
     *
     * @param lastEpoch the highest leader epoch of the topic before that deletion
     */
    public record Outcome(long producerId, int lastEpoch, boolean commit) {}

    public KeptTransactions {
        abortBelow = Map.copyOf(abortBelow);
        outcomes = List.copyOf(outcomes);
    }

    /** A producer's later transactions have no records from before the same deletion. */
    public KeptTransactions with(Outcome next) {
        if (outcomes.stream()
                .anyMatch(
                        it -> it.producerId == next.producerId && it.lastEpoch == next.lastEpoch)) {
            return this;
        }
        List<Outcome> all = new ArrayList<>(outcomes);
        all.add(next);
        return new KeptTransactions(abortBelow, all);
    }

    /** Also aborts the transactions that began in these partitions before that leader epoch. */
    public KeptTransactions aborting(List<PartitionImage> partitions, int leaderEpoch) {
        Map<Integer, Integer> all = new HashMap<>(abortBelow);
        if (leaderEpoch > 0) {
            partitions.forEach(each -> all.merge(each.partition(), leaderEpoch, Math::max));
        }
        return new KeptTransactions(all, outcomes);
    }
}
