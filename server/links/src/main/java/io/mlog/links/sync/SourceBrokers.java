package io.mlog.links.sync;

import io.mlog.links.source.Source;
import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.records.Room;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.jspecify.annotations.Nullable;

/** The brokers and topics of a source, according to one Metadata response. One thread. */
public final class SourceBrokers implements Leaders, Coordinators {
    private final Source source;
    private final Cluster cluster;
    private final Map<Integer, Boolean> batching = new HashMap<>();

    /** Blocks, and checks the cluster ID. */
    public SourceBrokers(Source source) {
        this.source = source;
        this.cluster = source.allMetadata().buildCluster();
    }

    SourceGroups groups() {
        return new SourceGroups(source);
    }

    public Set<String> topics() {
        return cluster.topics();
    }

    /** The ID of a topic; {@link TopicId#ZERO} if the source does not list the topic. */
    public TopicId topicId(String topic) {
        Uuid id = cluster.topicId(topic);
        return new TopicId(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }

    public int partitions(String topic) {
        return cluster.partitionsForTopic(topic).size();
    }

    @Override
    public Collection<Integer> brokers() {
        // No broker would list the groups of such a partition.
        if (cluster.availablePartitionsForTopic(InternalTopics.CONSUMER_OFFSETS).size()
                < partitions(InternalTopics.CONSUMER_OFFSETS)) {
            throw new MlogException(
                    ErrorCode.COORDINATOR_NOT_AVAILABLE,
                    "a partition of %s has no leader on the source"
                            .formatted(InternalTopics.CONSUMER_OFFSETS));
        }
        return cluster.nodes().stream().map(Node::id).toList();
    }

    @Override
    public int coordinatorOf(String group) {
        var request =
                new FindCoordinatorRequest.Builder(new FindCoordinatorRequestData().setKey(group));
        var found =
                source.send(cluster.nodes().getFirst(), request, FindCoordinatorResponse.class)
                        .coordinators()
                        .getFirst();
        GroupOffsets.check(this, group, found.errorCode());
        return found.nodeId();
    }

    @Override
    public boolean fetchesInBatches(int broker) {
        // Kafka 2.8 rejects later versions of this request.
        return batching.computeIfAbsent(
                broker,
                _ ->
                        send(
                                                broker,
                                                new ApiVersionsRequest.Builder((short) 3),
                                                ApiVersionsResponse.class)
                                        .apiVersion(ApiKeys.OFFSET_FETCH.id)
                                        .maxVersion()
                                >= OffsetFetchRequest.BATCH_MIN_VERSION);
    }

    @Override
    public <R extends AbstractResponse> R send(
            int broker, AbstractRequest.Builder<?> request, Class<R> type) {
        return source.send(online(cluster.nodeById(broker), "broker " + broker), request, type);
    }

    @Override
    public <R extends AbstractResponse> R send(
            TopicPartition partition, AbstractRequest.Builder<?> request, Class<R> type) {
        return source.send(leaderOf(partition), request, type);
    }

    @Override
    public FetchResponse sendFetch(
            TopicPartition partition, AbstractRequest.Builder<?> request, Room room) {
        return source.fetch(leaderOf(partition), request, room);
    }

    private Node leaderOf(TopicPartition partition) {
        return online(
                cluster.leaderFor(
                        new org.apache.kafka.common.TopicPartition(
                                partition.topic(), partition.partition())),
                "the leader of " + partition);
    }

    private static Node online(@Nullable Node node, String role) {
        if (node == null || node.isEmpty()) {
            throw new MlogException(
                    ErrorCode.LEADER_NOT_AVAILABLE, role + " is offline on the source");
        }
        return node;
    }

    @Override
    public String toString() {
        return "the source";
    }
}
