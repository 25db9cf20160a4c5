package io.mlog.core.replication;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What one broker knows about the slow disks of the cluster.
 *
 * @param avoided the brokers that stay out of every ISR that is large enough without them
 * @param heirs the brokers that have a healthy disk, and know that this broker is avoided
 */
public record SlowDisks(Set<Integer> avoided, Set<Integer> heirs) {
    public static final SlowDisks NONE = new SlowDisks(Set.of(), Set.of());

    public SlowDisks {
        avoided = Set.copyOf(avoided);
        heirs = Set.copyOf(heirs);
    }

    /**
     * The proposal by which an avoided leader resigns. Empty unless the remaining ISR has its
     * minimum size and consists of heirs. Any other member could be as slow, or could be elected
     * and take this broker back into the ISR, which would return the leadership.
     */
    public Optional<IsrProposal> resignation(PartitionView view) {
        if (!avoided.contains(view.leader())) {
            return Optional.empty();
        }
        return view.resignation()
                .map(all -> {
                    List<IsrMember> rest =
                            all.isr().stream()
                                    .filter(member -> !avoided.contains(member.brokerId()))
                                    .toList();
                    return new IsrProposal(all.leaderEpoch(), all.partitionEpoch(), rest);
                })
                .filter(rest -> rest.isr().size() >= Math.max(1, view.minIsr()))
                .filter(rest -> rest.isr().stream().allMatch(it -> heirs.contains(it.brokerId())));
    }
}
