package io.mlog.cli.train;

import java.io.IOException;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerProtocolAssignment;
import org.apache.kafka.common.message.ConsumerProtocolSubscription;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.MessageUtil;

/**
 * Sends the requests of consumer group members over a {@link KafkaTrainingClient}, in both group
 * protocols. Owned by one thread.
 */
final class GroupTrainingClient {
    private static final int SESSION_MS = 10_000;
    private static final int LEAVING_EPOCH = -1;

    private final KafkaTrainingClient client;
    private final String group;

    GroupTrainingClient(KafkaTrainingClient client, String group) {
        this.client = client;
        this.group = group;
    }

    /** Finds the coordinator; the first such request creates the offsets topic. */
    void findCoordinator() throws IOException {
        client.call(new FindCoordinatorRequestData().setKey(group), 2);
    }

    /** Joins, takes partition 0 of {@code topic}, commits an offset, reads it, and leaves. */
    void classicMember(String topic) throws IOException {
        String member = join("", topic, Errors.MEMBER_ID_REQUIRED).memberId();
        int generation = join(member, topic, Errors.NONE).generationId();
        sync(member, generation, topic);
        client.call(
                new HeartbeatRequestData()
                        .setGroupId(group)
                        .setMemberId(member)
                        .setGenerationId(generation),
                2);
        commit(member, generation, topic);
        var fetched = new OffsetFetchRequestTopic().setName(topic).setPartitionIndexes(List.of(0));
        client.call(new OffsetFetchRequestData().setGroupId(group).setTopics(List.of(fetched)), 5);
        client.call(new LeaveGroupRequestData().setGroupId(group).setMemberId(member), 2);
    }

    private JoinGroupResponseData join(String member, String topic, Errors expected)
            throws IOException {
        var request =
                new JoinGroupRequestData()
                        .setGroupId(group)
                        .setMemberId(member)
                        .setSessionTimeoutMs(SESSION_MS)
                        .setRebalanceTimeoutMs(SESSION_MS)
                        .setProtocolType("consumer");
        byte[] subscription = bytes(new ConsumerProtocolSubscription().setTopics(List.of(topic)));
        request.protocols()
                .add(new JoinGroupRequestProtocol().setName("range").setMetadata(subscription));
        return (JoinGroupResponseData) client.call(request, 4, expected);
    }

    private void sync(String member, int generation, String topic) throws IOException {
        var assignment = new ConsumerProtocolAssignment();
        assignment
                .assignedPartitions()
                .add(
                        new ConsumerProtocolAssignment.TopicPartition()
                                .setTopic(topic)
                                .setPartitions(List.of(0)));
        var own =
                new SyncGroupRequestAssignment()
                        .setMemberId(member)
                        .setAssignment(bytes(assignment));
        client.call(
                new SyncGroupRequestData()
                        .setGroupId(group)
                        .setMemberId(member)
                        .setGenerationId(generation)
                        .setAssignments(List.of(own)),
                2);
    }

    /** The metadata that members exchange through the coordinator. */
    private static byte[] bytes(Message metadata) {
        return MessageUtil.toVersionPrefixedBytes((short) 0, metadata);
    }

    private void commit(String member, int generation, String topic) throws IOException {
        var partition = new OffsetCommitRequestPartition().setCommittedOffset(1);
        var committed =
                new OffsetCommitRequestTopic().setName(topic).setPartitions(List.of(partition));
        client.call(
                new OffsetCommitRequestData()
                        .setGroupId(group)
                        .setMemberId(member)
                        .setGenerationIdOrMemberEpoch(generation)
                        .setTopics(List.of(committed)),
                6);
    }

    /** Joins a KIP-848 group and leaves it. */
    void consumerMember(String topic) throws IOException {
        var heartbeat =
                new ConsumerGroupHeartbeatRequestData()
                        .setGroupId(group)
                        .setMemberId(UUID.randomUUID().toString())
                        .setRebalanceTimeoutMs(SESSION_MS)
                        .setSubscribedTopicNames(List.of(topic))
                        .setTopicPartitions(List.of());
        client.call(heartbeat, 1);
        client.call(heartbeat.setMemberEpoch(LEAVING_EPOCH), 1);
    }
}
