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
import java.util.List;

/** Collects what {@link Why} needs to explain a topic, a partition or a group. Blocks. */
final class WhyQueries {
    private final ClusterCaller caller;

    WhyQueries(ClusterCaller caller) {
        this.caller = caller;
    }

    List<String> topic(String topic) {
        DescribeTopic.Response led = topicAsLed(topic);
        List<HoldingTransaction> holding = holding(led);
        return Why.topic(led, cluster(), holding, System.currentTimeMillis());
    }

    List<String> partition(TopicPartition partition) {
        DescribeTopic.Response led = topicAsLed(partition.topic());
        List<HoldingTransaction> holding = holding(led);
        return Why.partition(
                        led, partition.partition(), cluster(), holding, System.currentTimeMillis())
                .orElseThrow(() ->
                        new MlogException(
                                ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                                "partition " + partition + " does not exist"));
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
