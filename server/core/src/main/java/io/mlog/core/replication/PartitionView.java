package io.mlog.core.replication;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The metadata of a partition that its replicas need.
 *
 * @param leader broker id of the leader, {@link #NO_LEADER} while there is none
 * @param leaderEpoch number of the present leadership
 * @param partitionEpoch number of the last change, for compare-and-set
 * @param replicas broker ids
 * @param isr broker ids of the committed in-sync replicas
 * @param eligible broker ids of replicas that have left the ISR and might still lead: nothing is
 *     committed without them until the metadata has removed them from this set
 * @param minIsr least size of {@code isr} at which records are committed
 * @param liveBoots present boots of the brokers among {@code replicas} that may be in sync:
 *     registered, not fenced and not about to stop
 */
public record PartitionView(
        int leader,
        int leaderEpoch,
        int partitionEpoch,
        List<Integer> replicas,
        List<Integer> isr,
        List<Integer> eligible,
        int minIsr,
        Map<Integer, Long> liveBoots,
        LinkView link) {

    /** In place of a broker id: there is no leader. */
    public static final int NO_LEADER = -1;

    public PartitionView {
        replicas = List.copyOf(replicas);
        isr = List.copyOf(isr);
        eligible = List.copyOf(eligible);
        liveBoots = Map.copyOf(liveBoots);
    }

    /** A partition that no cluster link restricts. */
    public PartitionView(
            int leader,
            int leaderEpoch,
            int partitionEpoch,
            List<Integer> replicas,
            List<Integer> isr,
            List<Integer> eligible,
            int minIsr,
            Map<Integer, Long> liveBoots) {
        this(
                leader,
                leaderEpoch,
                partitionEpoch,
                replicas,
                isr,
                eligible,
                minIsr,
                liveBoots,
                LinkView.Writable.UNLINKED);
    }

    /** A partition without eligible replicas outside its ISR. */
    public PartitionView(
            int leader,
            int leaderEpoch,
            int partitionEpoch,
            List<Integer> replicas,
            List<Integer> isr,
            int minIsr,
            Map<Integer, Long> liveBoots) {
        this(leader, leaderEpoch, partitionEpoch, replicas, isr, List.of(), minIsr, liveBoots);
    }

    /** Whether the metadata counts on that broker's copy. */
    public boolean countsOn(int brokerId) {
        return isr.contains(brokerId) || eligible.contains(brokerId);
    }

    /** Whether enough replicas stay in sync without that broker's. */
    public boolean canSpare(int brokerId) {
        return isr.stream().filter(id -> id != brokerId).count() >= minIsr;
    }

    /**
     * The proposal by which a leader that cannot go on hands over to the other in-sync replicas,
     * which have everything below the high watermark. Empty when there are none. It may be repeated
     * as long as the leadership lasts.
     */
    public Optional<IsrProposal> resignation() {
        List<IsrMember> heirs = new ArrayList<>();
        for (int replica : isr) {
            Long boot = liveBoots.get(replica);
            if (replica != leader && boot != null) {
                heirs.add(new IsrMember(replica, boot));
            }
        }
        return heirs.isEmpty()
                ? Optional.empty()
                : Optional.of(new IsrProposal(leaderEpoch, partitionEpoch, heirs));
    }
}
