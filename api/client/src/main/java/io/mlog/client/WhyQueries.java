package io.mlog.client;

import io.mlog.client.why.GroupOverview;
import io.mlog.client.why.HoldingTransaction;
import io.mlog.client.why.ShareProgress;
import io.mlog.client.why.Why;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeCluster;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.Finding;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** Collects what {@link Why} needs to explain a topic, a partition or a group. Blocks. */
final class WhyQueries {
    private final ClusterCaller caller;

    WhyQueries(ClusterCaller caller) {
        this.caller = caller;
    }

    List<String> topic(String topic) {
        DescribeTopic.Response led = topicAsLed(topic);
        List<HoldingTransaction> holding = holding(led);
        return withTiering(
                Why.topic(led, cluster(), holding, System.currentTimeMillis()),
                led,
                OptionalInt.empty());
    }

    List<String> partition(TopicPartition partition) {
        DescribeTopic.Response led = topicAsLed(partition.topic());
        List<HoldingTransaction> holding = holding(led);
        List<String> sentences =
                Why.partition(
                                led,
                                partition.partition(),
                                cluster(),
                                holding,
                                System.currentTimeMillis())
                        .orElseThrow(() ->
                                new MlogException(
                                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                                        "partition " + partition + " does not exist"));
        return withTiering(sentences, led, OptionalInt.of(partition.partition()));
    }

    /** Followers use the remote store too, so every broker is asked about a tiered topic. */
    private List<String> withTiering(
            List<String> sentences, DescribeTopic.Response topic, OptionalInt partition) {
        boolean tiered =
                topic.configs().stream()
                                .anyMatch(config ->
                                        config.name().equals("remote.storage.enable")
                                                && config.value().equals(Optional.of("true")))
                        || topic.partitions().stream()
                                .anyMatch(each ->
                                        each.log().flatMap(DescribeTopic.Log::remote).isPresent());
        if (!tiered) {
            return sentences;
        }
        Stream<String> found =
                ClusterFindings.of(new LiveNodes(caller), Optional.of(topic.topic()), partition)
                        .stream()
                        .filter(ClusterFindings::isOfFeature)
                        .map(Finding::sentence);
        return Stream.concat(sentences.stream(), found).toList();
    }

    List<String> group(GroupOverview overview) {
        if (ShareProgress.appliesTo(overview.group())) {
            return Why.shareGroup(
                    new GroupLags(caller, new LiveNodes(caller)).one(overview.group()));
        }
        List<HoldingTransaction> holding =
                overview.heldBack().stream()
                        .map(TopicPartition::topic)
                        .distinct()
                        .flatMap(topic -> holding(topicAsLed(topic)).stream())
                        .toList();
        return Why.group(overview, holding, System.currentTimeMillis());
    }

    private DescribeCluster.Response cluster() {
        return caller.await(new ClusterQueries(caller).cluster());
    }

    private List<HoldingTransaction> holding(DescribeTopic.Response topic) {
        return new TransactionQueries(caller).holding(topic);
    }

    private DescribeTopic.Response topicAsLed(String topic) {
        return caller.await(new ClusterQueries(caller).topicAsLed(topic));
    }
}
