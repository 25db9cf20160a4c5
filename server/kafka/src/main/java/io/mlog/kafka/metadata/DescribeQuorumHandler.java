package io.mlog.kafka.metadata;

import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.Refusal;
import io.mlog.kafka.api.ServiceFutures;
import io.mlog.model.Operation;
import io.mlog.services.cluster.BrokerService;
import io.mlog.services.topics.TopicService;
import java.util.List;
import java.util.function.LongSupplier;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.TopicData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Readable;

/**
 * DescribeQuorum: the quorum that keeps the metadata, as its leader knows it. To Kafka's clients it
 * is the one partition of a topic of that name, and nothing else has a quorum.
 */
public final class DescribeQuorumHandler implements ApiHandler<DescribeQuorumRequestData> {
    private static final ApiVersionRange VERSIONS =
            ApiVersionRange.of(ApiKeys.DESCRIBE_QUORUM, 0, 2);
    static final String METADATA_TOPIC = "__cluster_metadata";

    private final BrokerService broker;
    private final TopicService topics;
    private final LongSupplier nowMs;

    /**
     * Asks {@code broker} for the quorum.
     *
     * @param nowMs the time of day
     */
    public DescribeQuorumHandler(BrokerService broker, TopicService topics, LongSupplier nowMs) {
        this.broker = broker;
        this.topics = topics;
        this.nowMs = nowMs;
    }

    @Override
    public ApiVersionRange versions() {
        return VERSIONS;
    }

    @Override
    public DescribeQuorumRequestData parse(Readable request, short version) {
        return new DescribeQuorumRequestData(request, version);
    }

    @Override
    public void handle(DescribeQuorumRequestData request, Call call) {
        if (!meansMetadata(request)) {
            call.reply(unknown(request));
            return;
        }
        call.replyWhen(
                ServiceFutures.settle(
                        () -> {
                            call.caller().requireCluster(Operation.DESCRIBE);
                            return broker.quorum(true);
                        },
                        quorum ->
                                new QuorumAnswer(quorum, topics.metadata(), nowMs, call.version())
                                        .response(),
                        DescribeQuorumHandler::refused));
    }

    private static boolean meansMetadata(DescribeQuorumRequestData request) {
        return request.topics().size() == 1
                && request.topics().getFirst().topicName().equals(METADATA_TOPIC)
                && request.topics().getFirst().partitions().size() == 1
                && request.topics().getFirst().partitions().getFirst().partitionIndex() == 0;
    }

    private static DescribeQuorumResponseData unknown(DescribeQuorumRequestData request) {
        return new DescribeQuorumResponseData()
                .setTopics(
                        request.topics().stream()
                                .map(topic ->
                                        new TopicData()
                                                .setTopicName(topic.topicName())
                                                .setPartitions(unknown(topic)))
                                .toList());
    }

    private static List<PartitionData> unknown(DescribeQuorumRequestData.TopicData topic) {
        return topic.partitions().stream()
                .map(partition ->
                        new PartitionData()
                                .setPartitionIndex(partition.partitionIndex())
                                .setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code()))
                .toList();
    }

    private static DescribeQuorumResponseData refused(Refusal refusal) {
        return new DescribeQuorumResponseData()
                .setErrorCode(refusal.code())
                .setErrorMessage(refusal.message());
    }
}
