package io.mlog.links.rollback;

import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.features.FeatureContext;
import io.mlog.links.LinkSteps;
import io.mlog.links.sync.LocalLeaders;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.FenceTopics;
import io.mlog.protocol.UnfenceTopics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopicCollection;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochResponse;

/**
 * Sets and removes the fences of other clusters on this cluster's topics. Runs on the controller,
 * and blocks.
 */
public record TopicFences(FeatureContext context) {

    /** Fails with a retriable error until every leader has applied the fence. */
    public FenceTopics.Response fence(FenceTopics.Request request) {
        requireCluster(context.log().image(), request.clusterId());
        LinkSteps.commit(
                context.log(),
                request.topicIds().stream()
                        .map(id ->
                                new LinkStep.FenceFor(
                                        topic(context.log().image(), id).id(),
                                        request.forCluster()))
                        .toList());
        MetadataImage image = context.log().image();
        Map<Integer, OffsetForLeaderTopicCollection> byLeader = new HashMap<>();
        for (String id : Set.copyOf(request.topicIds())) {
            TopicImage topic = topic(image, id);
            topic.partitions().stream()
                    .collect(Collectors.groupingBy(PartitionImage::leader))
                    .forEach((leader, partitions) ->
                            byLeader.computeIfAbsent(
                                            leader, _ -> new OffsetForLeaderTopicCollection())
                                    .add(
                                            new OffsetForLeaderTopic()
                                                    .setTopic(topic.name())
                                                    .setPartitions(
                                                            partitions.stream()
                                                                    .map(each ->
                                                                            new OffsetForLeaderPartition()
                                                                                    .setPartition(
                                                                                            each
                                                                                                    .partition())
                                                                                    .setCurrentLeaderEpoch(
                                                                                            each
                                                                                                    .leaderEpoch())
                                                                                    .setLeaderEpoch(
                                                                                            each
                                                                                                    .leaderEpoch()))
                                                                    .toList())));
        }
        byLeader.forEach((leader, topics) -> {
            if (!hasCurrentEpochs(leader, topics)) {
                throw new MlogException(
                        ErrorCode.NOT_READY,
                        "a leader of topic '%s' has not applied the fence yet"
                                .formatted(topics.iterator().next().topic()));
            }
        });
        return new FenceTopics.Response();
    }

    /** The fence raises the leader epochs. A leader with an earlier epoch still accepts writes. */
    private boolean hasCurrentEpochs(int leader, OffsetForLeaderTopicCollection topics) {
        try {
            if (leader == context.self().brokerId()) {
                topics.forEach(topic ->
                        topic.partitions()
                                .forEach(each ->
                                        context.records()
                                                .endOfEpoch(
                                                        new TopicPartition(
                                                                topic.topic(), each.partition()),
                                                        each.currentLeaderEpoch(),
                                                        each.leaderEpoch())));
                return true;
            }
            OffsetForLeaderTopic first = topics.iterator().next();
            return new LocalLeaders(context)
                    .send(
                            new TopicPartition(
                                    first.topic(), first.partitions().getFirst().partition()),
                            OffsetsForLeaderEpochRequest.Builder.forConsumer(topics),
                            OffsetsForLeaderEpochResponse.class)
                    .errorCounts()
                    .keySet()
                    .equals(Set.of(Errors.NONE));
        } catch (MlogException notLeading) {
            return false;
        }
    }

    public UnfenceTopics.Response unfence(UnfenceTopics.Request request) {
        LinkSteps.await(context.log().barrier());
        MetadataImage image = context.log().image();
        Map<String, String> fences = new TreeMap<>();
        List<LinkStep> steps = new ArrayList<>();
        Set<String> names = Set.copyOf(request.topics());
        for (TopicImage topic : image.topicsInOrder()) {
            image.links()
                    .fencedBy(topic.id())
                    .filter(owner ->
                            (names.isEmpty() || names.contains(topic.name()))
                                    && request.forCluster().orElse(owner).equals(owner))
                    .ifPresent(owner -> {
                        fences.put(topic.name(), owner);
                        steps.add(new LinkStep.UnfenceFor(topic.id(), owner));
                    });
        }
        if (!request.dryRun() && !steps.isEmpty()) {
            LinkSteps.commit(context.log(), steps);
        }
        return new UnfenceTopics.Response(fences);
    }

    static void requireCluster(MetadataImage image, String clusterId) {
        if (!clusterId.equals(image.clusterId())) {
            throw new MlogException(
                    ErrorCode.INCONSISTENT_CLUSTER_ID,
                    "the request is for cluster %.100s, but has reached cluster %s: check the link's address"
                            .formatted(clusterId, image.clusterId()));
        }
    }

    static TopicImage topic(MetadataImage image, String id) {
        Optional<TopicImage> found;
        try {
            found = image.topic(TopicId.parse(id));
        } catch (IllegalArgumentException malformed) {
            found = Optional.empty();
        }
        return found.orElseThrow(() ->
                new MlogException(
                        ErrorCode.INVALID_REQUEST, "no topic has the ID %.100s".formatted(id)));
    }
}
