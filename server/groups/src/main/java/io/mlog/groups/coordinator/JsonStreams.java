package io.mlog.groups.coordinator;

import io.mlog.model.TopicPartition;
import io.mlog.services.groups.GroupDescription;
import io.mlog.services.groups.GroupListing;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TopicInfo;

/**
 * The description of a Kafka Streams application for the JSON RPC. Its members have tasks; what
 * they read follows from the topology: a task reads the same partition of every topic that its part
 * of the topology begins with.
 */
final class JsonStreams {
    private static final String STREAMS = "streams";

    private final TopicDirectory topics;
    private final Map<String, List<String>> readBy = new HashMap<>();

    private JsonStreams(DescribedGroup group, TopicDirectory topics) {
        this.topics = topics;
        if (group.topology() != null && group.topology().subtopologies() != null) {
            group.topology()
                    .subtopologies()
                    .forEach(part -> readBy.put(part.subtopologyId(), read(part)));
        }
    }

    static GroupDescription description(DescribedGroup group, TopicDirectory topics) {
        JsonStreams topology = new JsonStreams(group, topics);
        return new GroupDescription(
                new GroupListing(group.groupId(), STREAMS, STREAMS, group.groupState()),
                group.groupEpoch(),
                group.assignorName() == null ? "" : group.assignorName(),
                group.members().stream().map(topology::member).toList());
    }

    private static List<String> read(Subtopology part) {
        return Stream.concat(
                        part.sourceTopics().stream(),
                        part.repartitionSourceTopics().stream().map(TopicInfo::name))
                .toList();
    }

    private GroupDescription.Member member(Member member) {
        return new GroupDescription.Member(
                member.memberId(),
                member.instanceId() == null ? "" : member.instanceId(),
                member.clientId(),
                JournalRecorder.host(member.clientHost()),
                member.memberEpoch(),
                partitions(member.assignment().activeTasks()));
    }

    /** A topic with fewer partitions than another one has nothing for the last tasks. */
    private List<TopicPartition> partitions(List<TaskIds> tasks) {
        List<TopicPartition> partitions = new ArrayList<>();
        for (TaskIds task : tasks) {
            for (String topic : readBy.getOrDefault(task.subtopologyId(), List.of())) {
                task.partitions().stream()
                        .filter(partition -> topics.has(topic, partition))
                        .forEach(partition -> partitions.add(new TopicPartition(topic, partition)));
            }
        }
        return partitions;
    }
}
