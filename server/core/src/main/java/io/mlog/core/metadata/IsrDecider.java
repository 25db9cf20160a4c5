package io.mlog.core.metadata;

import io.mlog.core.metadata.command.MetadataCommand.ChangePartitions;
import io.mlog.core.metadata.command.MetadataCommand.IsrChange;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.LiveBrokers;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.core.replication.IsrMember;
import io.mlog.core.replication.IsrProposal;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicIdPartition;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides ISR changes that a leader proposes: a compare-and-set on leader epoch and partition
 * epoch; every proposed member must be a live boot. A leader that proposes an ISR of other members
 * without itself gives up the leadership. Owned by one decision.
 */
final class IsrDecider {
    private final MetadataImage image;
    private final int leaderId;
    private final LiveBrokers live;
    private final Set<TopicIdPartition> seen = new HashSet<>();

    private IsrDecider(MetadataImage image, int leaderId) {
        this.image = image;
        this.leaderId = leaderId;
        this.live = new LiveBrokers(image);
    }

    static Decision change(MetadataImage image, ChangePartitions command) {
        FencingDecider.registered(image, command.leaderId(), command.bootEpoch());
        PartitionBatch.checkSize(command.changes().size());
        IsrDecider decider = new IsrDecider(image, command.leaderId());
        PartitionResultsDraft results = new PartitionResultsDraft();
        command.changes().forEach(change -> results.add(() -> decider.change(change)));
        return results.decision();
    }

    private PartitionDraft change(IsrChange change) {
        TopicIdPartition id = change.partition();
        TopicImage topic =
                image.topic(id.topicId())
                        .orElseThrow(() ->
                                new MlogException(
                                        ErrorCode.UNKNOWN_TOPIC_ID,
                                        "no topic has the id %s".formatted(id.topicId())));
        PartitionImage partition = PartitionBatch.partitionOf(topic, id.partition());
        if (!seen.add(id)) {
            throw PartitionBatch.namedTwice(topic, id.partition());
        }
        PartitionDraft draft = new PartitionDraft(image, topic, partition);
        checkEpochs(draft, change.proposal());
        checkMembers(draft, change.proposal().isr());
        draft.confirmIsr(idsOf(change.proposal().isr()));
        draft.completeReassignment();
        draft.elect(live);
        return draft;
    }

    private void checkEpochs(PartitionDraft draft, IsrProposal proposal) {
        PartitionImage now = draft.before();
        if (proposal.leaderEpoch() != now.leaderEpoch()) {
            boolean older = proposal.leaderEpoch() < now.leaderEpoch();
            throw new MlogException(
                    older ? ErrorCode.FENCED_LEADER_EPOCH : ErrorCode.UNKNOWN_LEADER_EPOCH,
                    "the ISR change for %s has leader epoch %d, but the current leader epoch is %d"
                            .formatted(draft.name(), proposal.leaderEpoch(), now.leaderEpoch()));
        }
        if (now.leader() != leaderId) {
            throw new MlogException(
                    ErrorCode.NOT_LEADER,
                    "broker %d requested an ISR change for %s, %s"
                            .formatted(
                                    leaderId,
                                    draft.name(),
                                    now.hasLeader()
                                            ? "whose leader is broker " + now.leader()
                                            : "which has no leader"));
        }
        if (proposal.partitionEpoch() != now.partitionEpoch()) {
            throw new MlogException(
                    ErrorCode.INVALID_UPDATE_VERSION,
                    "the ISR change for %s has partition epoch %d, but the current partition epoch is %d"
                            .formatted(
                                    draft.name(), proposal.partitionEpoch(), now.partitionEpoch()));
        }
    }

    private void checkMembers(PartitionDraft draft, List<IsrMember> members) {
        Set<Integer> ids = idsOf(members);
        boolean resigns = !ids.isEmpty() && draft.before().isr().containsAll(ids);
        if ((!ids.contains(leaderId) && !resigns) || ids.size() != members.size()) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "the ISR %s of %s must contain its leader, broker %d, and no duplicates; a leader that resigns must propose only other ISR members"
                            .formatted(
                                    members.stream().map(IsrMember::brokerId).toList(),
                                    draft.name(),
                                    leaderId));
        }
        for (IsrMember member : members) {
            String fault = faultOf(draft.before(), member);
            if (!fault.isEmpty()) {
                throw new MlogException(
                        ErrorCode.INELIGIBLE_REPLICA,
                        "broker %d cannot be in the ISR of %s: %s"
                                .formatted(member.brokerId(), draft.name(), fault));
            }
        }
    }

    private String faultOf(PartitionImage partition, IsrMember member) {
        int id = member.brokerId();
        BrokerImage broker = image.brokers().get(id);
        if (broker == null || !partition.replicas().contains(id)) {
            return "the partition's replicas are " + partition.replicas();
        }
        if (broker.bootEpoch() != member.bootEpoch()) {
            return "it is registered with boot epoch %d, not with %d"
                    .formatted(broker.bootEpoch(), member.bootEpoch());
        }
        if (broker.fenced()) {
            return "it is fenced";
        }
        return broker.shuttingDown() && id != leaderId ? "it is shutting down" : "";
    }

    private static Set<Integer> idsOf(List<IsrMember> members) {
        Set<Integer> ids = new HashSet<>();
        members.forEach(member -> ids.add(member.brokerId()));
        return ids;
    }
}
