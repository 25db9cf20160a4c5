package io.mlog.groups.coordinator;

import io.mlog.services.groups.GroupCaller;
import io.mlog.services.groups.GroupRequest;
import io.mlog.services.security.Caller;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Sends Kafka's requests about share groups, in their latest versions, with some permissions. */
record ShareAdmin(GroupsBroker broker, Caller access) {
    ShareAdmin(GroupsBroker broker) {
        this(broker, Caller.UNRESTRICTED);
    }

    ShareGroupDescribeResponseData.DescribedGroup describe(String group) {
        return send(
                        new ShareGroupDescribeRequestData()
                                .setGroupIds(List.of(group))
                                .setIncludeAuthorizedOperations(true),
                        new ShareGroupDescribeResponseData())
                .groups()
                .getFirst();
    }

    /** Partition 0 of those topics; all partitions if there are no topics. */
    DescribeShareGroupOffsetsResponseGroup offsets(String group, String... topics) {
        return send(describeRequest(group, topics), new DescribeShareGroupOffsetsResponseData())
                .groups()
                .getFirst();
    }

    AlterShareGroupOffsetsResponseData alter(
            String group, String topic, int partition, long offset) {
        return send(
                alterRequest(group, topic, partition, offset),
                new AlterShareGroupOffsetsResponseData());
    }

    DeleteShareGroupOffsetsResponseData deleteOffsets(String group, String... topics) {
        return send(deleteRequest(group, topics), new DeleteShareGroupOffsetsResponseData());
    }

    <T extends ApiMessage> T send(ApiMessage request, T response) {
        ApiKeys key = ApiKeys.forId(request.apiKey());
        short version = key.latestVersion();
        GroupRequest encoded =
                new GroupRequest(
                        key.id,
                        version,
                        GroupsBroker.request(key, version, request).body(),
                        new GroupCaller("app", "10.0.0.7", access));
        return GroupsBroker.read(
                GroupsBroker.await(broker.groups.handle(encoded)), version, response);
    }

    static DescribeShareGroupOffsetsRequestData describeRequest(String group, String... topics) {
        List<DescribeShareGroupOffsetsRequestTopic> named =
                Stream.of(topics)
                        .map(topic ->
                                new DescribeShareGroupOffsetsRequestTopic()
                                        .setTopicName(topic)
                                        .setPartitions(List.of(0)))
                        .toList();
        return new DescribeShareGroupOffsetsRequestData()
                .setGroups(
                        List.of(
                                new DescribeShareGroupOffsetsRequestGroup()
                                        .setGroupId(group)
                                        .setTopics(named.isEmpty() ? null : named)));
    }

    static AlterShareGroupOffsetsRequestData alterRequest(
            String group, String topic, int partition, long offset) {
        AlterShareGroupOffsetsRequestData request =
                new AlterShareGroupOffsetsRequestData().setGroupId(group);
        request.topics().add(altered(topic, partition, offset));
        return request;
    }

    static AlterShareGroupOffsetsRequestTopic altered(String topic, int partition, long offset) {
        return new AlterShareGroupOffsetsRequestTopic()
                .setTopicName(topic)
                .setPartitions(
                        List.of(
                                new AlterShareGroupOffsetsRequestPartition()
                                        .setPartitionIndex(partition)
                                        .setStartOffset(offset)));
    }

    static DeleteShareGroupOffsetsRequestData deleteRequest(String group, String... topics) {
        return new DeleteShareGroupOffsetsRequestData()
                .setGroupId(group)
                .setTopics(
                        Stream.of(topics)
                                .map(topic ->
                                        new DeleteShareGroupOffsetsRequestTopic()
                                                .setTopicName(topic))
                                .toList());
    }
}
