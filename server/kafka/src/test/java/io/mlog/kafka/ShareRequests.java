package io.mlog.kafka;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData.DeleteStateData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData.InitializeStateData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData.ReadStateData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData.ReadStateSummaryData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData.StateBatch;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData.WriteStateData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.ShareAcknowledgeRequest;
import org.apache.kafka.common.requests.ShareFetchRequest;
import org.apache.kafka.common.requests.ShareRequestMetadata;

/** Requests to a partition's leader and to the share coordinator, built by Kafka's classes. */
final class ShareRequests {
    static final String GROUP = "workers";
    static final Uuid MEMBER = new Uuid(11, 12);

    /** The ID of the first topic that a test adds. */
    static final Uuid TOPIC_ID = new Uuid(0xABCD, 1);

    static final TopicIdPartition P0 = partition(0);
    static final TopicIdPartition P1 = partition(1);

    /** The types for offsets 5 and 6. */
    static final List<Byte> ACCEPT_AND_REJECT = List.of((byte) 1, (byte) 3);

    private ShareRequests() {}

    static TopicIdPartition partition(int number) {
        return new TopicIdPartition(TOPIC_ID, number, "orders");
    }

    /** One with something in every list. Version 1 opens the session that version 2 continues. */
    static ApiMessage sample(ApiKeys key, int version) {
        return switch (key) {
            case SHARE_FETCH ->
                    version == 1
                            ? fetch(0, P0, P1)
                            : fetch(1, List.of(P0), List.of(P1), Map.of(P0, ACCEPT_AND_REJECT));
            case SHARE_ACKNOWLEDGE -> acknowledge(-1, Map.of(P0, ACCEPT_AND_REJECT));
            case INITIALIZE_SHARE_GROUP_STATE ->
                    new InitializeShareGroupStateRequestData()
                            .setGroupId(GROUP)
                            .setTopics(
                                    List.of(
                                            new InitializeStateData()
                                                    .setTopicId(TOPIC_ID)
                                                    .setPartitions(
                                                            List.of(
                                                                    new InitializeShareGroupStateRequestData
                                                                            .PartitionData()))));
            case READ_SHARE_GROUP_STATE ->
                    new ReadShareGroupStateRequestData()
                            .setGroupId(GROUP)
                            .setTopics(
                                    List.of(
                                            new ReadStateData()
                                                    .setTopicId(TOPIC_ID)
                                                    .setPartitions(
                                                            List.of(
                                                                    new ReadShareGroupStateRequestData
                                                                            .PartitionData()))));
            case WRITE_SHARE_GROUP_STATE -> writeState();
            case DELETE_SHARE_GROUP_STATE ->
                    new DeleteShareGroupStateRequestData()
                            .setGroupId(GROUP)
                            .setTopics(
                                    List.of(
                                            new DeleteStateData()
                                                    .setTopicId(TOPIC_ID)
                                                    .setPartitions(
                                                            List.of(
                                                                    new DeleteShareGroupStateRequestData
                                                                            .PartitionData()))));
            case READ_SHARE_GROUP_STATE_SUMMARY ->
                    new ReadShareGroupStateSummaryRequestData()
                            .setGroupId(GROUP)
                            .setTopics(
                                    List.of(
                                            new ReadStateSummaryData()
                                                    .setTopicId(TOPIC_ID)
                                                    .setPartitions(
                                                            List.of(
                                                                    new ReadShareGroupStateSummaryRequestData
                                                                            .PartitionData()))));
            default -> throw new AssertionError("write a sample of " + key);
        };
    }

    private static WriteShareGroupStateRequestData writeState() {
        var partition =
                new WriteShareGroupStateRequestData.PartitionData()
                        .setStateBatches(List.of(new StateBatch().setLastOffset(9)));
        var topic = new WriteStateData().setTopicId(TOPIC_ID).setPartitions(List.of(partition));
        return new WriteShareGroupStateRequestData().setGroupId(GROUP).setTopics(List.of(topic));
    }

    /** A fetch that adds these partitions to the session, and does not wait. */
    static ShareFetchRequestData fetch(int epoch, TopicIdPartition... added) {
        return fetch(epoch, List.of(added), List.of(), Map.of());
    }

    /** The same with forgotten partitions, and with acknowledgement types for offsets 5 and 6. */
    static ShareFetchRequestData fetch(
            int epoch,
            List<TopicIdPartition> added,
            List<TopicIdPartition> forgotten,
            Map<TopicIdPartition, List<Byte>> types) {
        Map<TopicIdPartition, List<ShareFetchRequestData.AcknowledgementBatch>> batches =
                types.entrySet().stream()
                        .collect(
                                Collectors.toMap(
                                        Map.Entry::getKey,
                                        each ->
                                                List.of(
                                                        new ShareFetchRequestData
                                                                        .AcknowledgementBatch()
                                                                .setFirstOffset(5)
                                                                .setLastOffset(6)
                                                                .setAcknowledgeTypes(
                                                                        each.getValue()))));
        return ShareFetchRequest.Builder.forConsumer(
                        GROUP,
                        new ShareRequestMetadata(MEMBER, epoch),
                        0,
                        1,
                        1 << 20,
                        500,
                        50,
                        (byte) 0,
                        false,
                        added,
                        forgotten,
                        batches)
                .data();
    }

    /** Acknowledges offsets 5 and 6 of each partition. */
    static ShareAcknowledgeRequestData acknowledge(
            int epoch, Map<TopicIdPartition, List<Byte>> types) {
        Map<TopicIdPartition, List<ShareAcknowledgeRequestData.AcknowledgementBatch>> batches =
                types.entrySet().stream()
                        .collect(
                                Collectors.toMap(
                                        Map.Entry::getKey,
                                        each ->
                                                List.of(
                                                        new ShareAcknowledgeRequestData
                                                                        .AcknowledgementBatch()
                                                                .setFirstOffset(5)
                                                                .setLastOffset(6)
                                                                .setAcknowledgeTypes(
                                                                        each.getValue()))));
        return ShareAcknowledgeRequest.Builder.forConsumer(
                        GROUP, new ShareRequestMetadata(MEMBER, epoch), false, batches)
                .data();
    }
}
