package io.mlog.groups.coordinator;

import java.util.List;
import java.util.TreeSet;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * A thread of a Kafka Streams application that counts what is in {@code orders}: one part of its
 * topology writes to a repartition topic, the other reads it and has a store.
 */
final class StreamsMember {
    static final String REPARTITION = "app-count-repartition";
    static final String CHANGELOG = "app-count-changelog";

    private final GroupsBroker broker;
    private final String group;
    private final String memberId;
    private int epoch;
    private List<TaskIds> owned = List.of();

    StreamsMember(GroupsBroker broker, String group, String memberId) {
        this.broker = broker;
        this.group = group;
        this.memberId = memberId;
    }

    static Topology topology() {
        return new Topology()
                .setEpoch(0)
                .setSubtopologies(
                        List.of(
                                new Subtopology()
                                        .setSubtopologyId("0")
                                        .setSourceTopics(List.of("orders"))
                                        .setRepartitionSinkTopics(List.of(REPARTITION)),
                                new Subtopology()
                                        .setSubtopologyId("1")
                                        .setRepartitionSourceTopics(
                                                List.of(new TopicInfo().setName(REPARTITION)))
                                        .setStateChangelogTopics(List.of(changelog(CHANGELOG)))));
    }

    static TopicInfo changelog(String name) {
        return new TopicInfo()
                .setName(name)
                .setReplicationFactor((short) 2)
                .setTopicConfigs(
                        List.of(new KeyValue().setKey("cleanup.policy").setValue("compact")));
    }

    int epoch() {
        return epoch;
    }

    /** Its active tasks, as Streams names them. */
    List<String> tasks() {
        TreeSet<String> tasks = new TreeSet<>();
        owned.forEach(part ->
                part.partitions()
                        .forEach(partition -> tasks.add(part.subtopologyId() + "_" + partition)));
        return List.copyOf(tasks);
    }

    /** One heartbeat, with which it joins when it has not yet, and does as it is told. */
    StreamsGroupHeartbeatResponseData heartbeat() {
        return heartbeat(epoch == 0 ? topology() : null);
    }

    StreamsGroupHeartbeatResponseData heartbeat(@Nullable Topology topology) {
        StreamsGroupHeartbeatResponseData answer =
                send(
                        new StreamsGroupHeartbeatRequestData()
                                .setGroupId(group)
                                .setMemberId(memberId)
                                .setMemberEpoch(epoch)
                                .setProcessId("process-" + memberId)
                                .setRebalanceTimeoutMs(epoch == 0 ? 30_000 : -1)
                                .setTopology(topology)
                                .setActiveTasks(owned)
                                .setStandbyTasks(List.of())
                                .setWarmupTasks(List.of()));
        if (answer.errorCode() == Errors.NONE.code()) {
            epoch = answer.memberEpoch();
            if (answer.activeTasks() != null) {
                owned =
                        answer.activeTasks().stream()
                                .map(part ->
                                        new TaskIds()
                                                .setSubtopologyId(part.subtopologyId())
                                                .setPartitions(part.partitions()))
                                .toList();
            }
        }
        return answer;
    }

    Errors leave() {
        return Errors.forCode(
                send(new StreamsGroupHeartbeatRequestData()
                                .setGroupId(group)
                                .setMemberId(memberId)
                                .setMemberEpoch(-1))
                        .errorCode());
    }

    private StreamsGroupHeartbeatResponseData send(StreamsGroupHeartbeatRequestData request) {
        return GroupsBroker.await(
                broker.ask(
                        ApiKeys.STREAMS_GROUP_HEARTBEAT,
                        1,
                        request,
                        new StreamsGroupHeartbeatResponseData()));
    }
}
