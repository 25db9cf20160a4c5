package io.mlog.simulation;

import io.mlog.core.replication.IsrMember;
import io.mlog.core.replication.IsrProposal;
import io.mlog.model.TopicPartition;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** Every ISR that a leader has proposed, accepted or not: together they make the maximal ISR. */
final class Proposals {
    private record Change(TopicPartition partition, int leaderEpoch, int partitionEpoch) {}

    private final Map<Change, Set<IsrMember>> members = new HashMap<>();

    void made(TopicPartition partition, IsrProposal proposal) {
        Change change = new Change(partition, proposal.leaderEpoch(), proposal.partitionEpoch());
        members.computeIfAbsent(change, first -> new LinkedHashSet<>()).addAll(proposal.isr());
    }

    /** Broker incarnations that were in any proposal made on that partition epoch. */
    Set<IsrMember> membersOf(TopicPartition partition, int leaderEpoch, int partitionEpoch) {
        return members.getOrDefault(new Change(partition, leaderEpoch, partitionEpoch), Set.of());
    }
}
