package io.mlog.core.replication;

import java.util.List;

/**
 * An in-sync set that a leader proposes. It is not in force until the metadata commits it, by
 * compare-and-set on both epochs.
 *
 * @param leaderEpoch of the leadership that proposes it
 * @param partitionEpoch of the image it starts from
 * @param isr the proposed set, the leader included, in the order of the replicas
 */
public record IsrProposal(int leaderEpoch, int partitionEpoch, List<IsrMember> isr) {
    public IsrProposal {
        isr = List.copyOf(isr);
    }
}
