package io.mlog.links.cutover;

import io.mlog.core.metadata.image.TopicImage;
import io.mlog.kafka.api.TopicIds;
import io.mlog.links.source.Source;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopicCollection;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochResponse;

/**
 * Where topics end on the source, including partitions that the link has not added yet.
 *
 * @param missing the topics that the source has deleted, or has created again with another ID
 */
public record SourceEnds(Map<TopicPartition, End> partitions, List<String> missing) {

    /**
     * The end of one partition.
     *
     * @param logEnd includes the records above the high watermark, which {@code acks=1} has
     *     acknowledged but no consumer can see yet
     */
    public record End(long logEnd, long lastStable) {}

    /** Asks every leader. Blocks, and throws {@link MlogException} unless all of them respond. */
    public static SourceEnds read(Source source, List<TopicImage> topics) {
        MetadataResponse metadata = source.metadata(topics.stream().map(TopicImage::name).toList());
        Map<Integer, Node> brokers = metadata.brokersById();
        Map<Node, Led> leaders = new HashMap<>();
        List<String> missing = new ArrayList<>();
        for (TopicImage topic : topics) {
            if (!has(metadata, topic)) {
                missing.add(topic.name());
                continue;
            }
            for (var partition : metadata.data().topics().find(topic.name()).partitions()) {
                Node leader = brokers.get(partition.leaderId());
                if (leader == null) {
                    throw new MlogException(
                            ErrorCode.LEADER_NOT_AVAILABLE,
                            "%s-%s has no leader on the source"
                                    .formatted(topic.name(), partition.partitionIndex()));
                }
                leaders.computeIfAbsent(leader, _ -> new Led(source, leader, new HashMap<>()))
                        .topics
                        .computeIfAbsent(topic.name(), _ -> new ArrayList<>())
                        .add(partition);
            }
        }
        Map<TopicPartition, End> ends = new HashMap<>();
        leaders.values().forEach(led -> led.readInto(ends));
        return new SourceEnds(ends, missing);
    }

    /** Whether the source has this topic with the same ID. */
    static boolean has(MetadataResponse metadata, TopicImage topic) {
        requireBrokers(metadata);
        var found = metadata.data().topics().find(topic.name());
        if (found == null || found.errorCode() == Errors.UNKNOWN_TOPIC_OR_PARTITION.code()) {
            return false;
        }
        requireNoError(found.errorCode(), topic.name());
        return TopicIds.of(found.topicId()).equals(topic.id());
    }

    /** A broker that has just started knows no brokers, and reports every topic as unknown. */
    static Collection<Node> requireBrokers(MetadataResponse metadata) {
        if (metadata.data().brokers().isEmpty()) {
            throw new MlogException(
                    ErrorCode.BROKER_NOT_AVAILABLE, "the source has not loaded its metadata yet");
        }
        return metadata.brokers();
    }

    static void requireNoError(short code, Object subject) {
        Errors error = Errors.forCode(code);
        if (error != Errors.NONE) {
            throw new MlogException(
                    error.exception() instanceof RetriableException
                            ? ErrorCode.BROKER_NOT_AVAILABLE
                            : ErrorCode.INVALID_REQUEST,
                    "the source returns %s for %s".formatted(error, subject));
        }
    }

    /** The partitions that one broker of the source leads. */
    private record Led(
            Source source, Node leader, Map<String, List<MetadataResponsePartition>> topics) {
        void readInto(Map<TopicPartition, End> ends) {
            Map<TopicPartition, Long> stable = latest(IsolationLevel.READ_COMMITTED);
            Map<TopicPartition, Long> logEnds = endsOfCurrentEpochs();
            if (logEnds.containsValue(-1L)) {
                // Message formats before v2 have no leader epochs.
                latest(IsolationLevel.READ_UNCOMMITTED)
                        .forEach((name, end) -> logEnds.merge(name, end, Math::max));
            }
            logEnds.forEach(
                    (name, end) -> ends.put(name, new End(end, stable.getOrDefault(name, -1L))));
        }

        private Map<TopicPartition, Long> endsOfCurrentEpochs() {
            var asked = new OffsetForLeaderTopicCollection();
            topics.forEach((name, partitions) ->
                    asked.add(
                            new OffsetForLeaderTopic()
                                    .setTopic(name)
                                    .setPartitions(
                                            partitions.stream()
                                                    .map(each ->
                                                            new OffsetForLeaderPartition()
                                                                    .setPartition(
                                                                            each.partitionIndex())
                                                                    .setCurrentLeaderEpoch(
                                                                            each.leaderEpoch())
                                                                    .setLeaderEpoch(
                                                                            each.leaderEpoch()))
                                                    .toList())));
            var request = OffsetsForLeaderEpochRequest.Builder.forConsumer(asked);
            Map<TopicPartition, Long> ends = new HashMap<>();
            for (var topic :
                    source.send(leader, request, OffsetsForLeaderEpochResponse.class)
                            .data()
                            .topics()) {
                for (var partition : topic.partitions()) {
                    TopicPartition name = new TopicPartition(topic.topic(), partition.partition());
                    requireNoError(partition.errorCode(), name);
                    ends.put(name, partition.endOffset());
                }
            }
            return ends;
        }

        private Map<TopicPartition, Long> latest(IsolationLevel isolation) {
            List<ListOffsetsTopic> asked = new ArrayList<>();
            topics.forEach((name, partitions) ->
                    asked.add(
                            new ListOffsetsTopic()
                                    .setName(name)
                                    .setPartitions(
                                            partitions.stream()
                                                    .map(each ->
                                                            new ListOffsetsPartition()
                                                                    .setPartitionIndex(
                                                                            each.partitionIndex())
                                                                    .setCurrentLeaderEpoch(
                                                                            each.leaderEpoch())
                                                                    .setTimestamp(
                                                                            ListOffsetsRequest
                                                                                    .LATEST_TIMESTAMP))
                                                    .toList())));
            var request =
                    ListOffsetsRequest.Builder.forConsumer(true, isolation).setTargetTimes(asked);
            Map<TopicPartition, Long> ends = new HashMap<>();
            for (var topic : source.send(leader, request, ListOffsetsResponse.class).topics()) {
                for (var partition : topic.partitions()) {
                    TopicPartition name =
                            new TopicPartition(topic.name(), partition.partitionIndex());
                    requireNoError(partition.errorCode(), name);
                    ends.put(name, partition.offset());
                }
            }
            return ends;
        }
    }
}
