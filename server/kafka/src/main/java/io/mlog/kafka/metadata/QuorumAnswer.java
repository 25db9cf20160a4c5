package io.mlog.kafka.metadata;

import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.quorum.QuorumMember;
import io.mlog.core.metadata.quorum.QuorumView;
import io.mlog.model.PeerId;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.Listener;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ListenerCollection;
import org.apache.kafka.common.message.DescribeQuorumResponseData.Node;
import org.apache.kafka.common.message.DescribeQuorumResponseData.NodeCollection;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.apache.kafka.common.message.DescribeQuorumResponseData.TopicData;

/**
 * Says in Kafka's words how the metadata quorum stands: members by their broker numbers, and
 * offsets, which are one more than the index of the last entry. A member that is not registered as
 * a broker yet has no number and is left out.
 */
final class QuorumAnswer {
    private static final String LISTENER = "RAFT";
    private static final int UNKNOWN = -1;
    private static final int FIRST_WITH_NODES = 2;

    private final QuorumView quorum;
    private final Map<String, Integer> numbers;
    private final long nowMs;
    private final short version;

    QuorumAnswer(QuorumView quorum, MetadataImage image, LongSupplier nowMs, short version) {
        this.quorum = quorum;
        this.numbers =
                image.brokers().values().stream()
                        .collect(Collectors.toMap(BrokerImage::nodeId, BrokerImage::id));
        this.nowMs = nowMs.getAsLong();
        this.version = version;
    }

    DescribeQuorumResponseData response() {
        PartitionData partition =
                new PartitionData()
                        .setLeaderId(quorum.leadership().leader().map(this::number).orElse(UNKNOWN))
                        .setLeaderEpoch((int) quorum.leadership().term())
                        .setHighWatermark(quorum.commitIndex() + 1)
                        .setCurrentVoters(states(quorum.voters()))
                        .setObservers(states(quorum.listeners()));
        return new DescribeQuorumResponseData()
                .setTopics(
                        List.of(
                                new TopicData()
                                        .setTopicName(DescribeQuorumHandler.METADATA_TOPIC)
                                        .setPartitions(List.of(partition))))
                .setNodes(nodes());
    }

    private int number(PeerId peer) {
        return numbers.getOrDefault(peer.nodeId(), UNKNOWN);
    }

    private List<ReplicaState> states(List<QuorumMember> members) {
        return members.stream()
                .filter(member -> number(member.id()) != UNKNOWN)
                .map(this::state)
                .toList();
    }

    private ReplicaState state(QuorumMember member) {
        long index = member.matchIndex().orElse(UNKNOWN - 1);
        if (quorum.leadership().leader().filter(member.id()::equals).isPresent()) {
            // The others may have written an entry to disk before the leader has.
            index = Math.max(index, quorum.commitIndex());
        }
        long answeredMs =
                member.silentMs().isPresent() ? nowMs - member.silentMs().getAsLong() : UNKNOWN;
        return new ReplicaState()
                .setReplicaId(number(member.id()))
                .setReplicaDirectoryId(directory(member.id()))
                .setLogEndOffset(index + 1)
                .setLastFetchTimestamp(answeredMs)
                .setLastCaughtUpTimestamp(index >= quorum.commitIndex() ? answeredMs : UNKNOWN);
    }

    /** Our names of directories have the form of Kafka's ids; any other one is not told. */
    private Uuid directory(PeerId peer) {
        if (version < FIRST_WITH_NODES) {
            return Uuid.ZERO_UUID;
        }
        try {
            return Uuid.fromString(peer.directoryId());
        } catch (IllegalArgumentException e) {
            return Uuid.ZERO_UUID;
        }
    }

    private NodeCollection nodes() {
        NodeCollection nodes = new NodeCollection();
        if (version < FIRST_WITH_NODES) {
            return nodes;
        }
        for (QuorumMember voter : quorum.voters()) {
            if (number(voter.id()) != UNKNOWN) {
                ListenerCollection listeners = new ListenerCollection();
                listeners.add(
                        new Listener()
                                .setName(LISTENER)
                                .setHost(voter.address().host())
                                .setPort(voter.address().port()));
                nodes.add(new Node().setNodeId(number(voter.id())).setListeners(listeners));
            }
        }
        return nodes;
    }
}
