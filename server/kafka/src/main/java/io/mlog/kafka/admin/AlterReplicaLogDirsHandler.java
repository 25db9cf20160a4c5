package io.mlog.kafka.admin;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.NamedPartitions;
import io.mlog.model.Operation;
import io.mlog.model.TopicPartition;
import io.mlog.services.cluster.BrokerService;
import io.mlog.services.records.RecordService;
import io.mlog.services.topics.TopicService;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirPartitionResult;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Readable;

/**
 * AlterReplicaLogDirs: a broker has one data directory, so a replica is where it is asked to be, or
 * cannot get there. The rollback file of kafka-reassign-partitions names the directory.
 */
public final class AlterReplicaLogDirsHandler implements ApiHandler<AlterReplicaLogDirsRequest> {
    private static final ApiVersionRange VERSIONS =
            ApiVersionRange.of(ApiKeys.ALTER_REPLICA_LOG_DIRS, 1, 2);

    private final RecordService records;
    private final TopicService topics;
    private final BrokerService broker;

    public AlterReplicaLogDirsHandler(
            RecordService records, TopicService topics, BrokerService broker) {
        this.records = records;
        this.topics = topics;
        this.broker = broker;
    }

    @Override
    public ApiVersionRange versions() {
        return VERSIONS;
    }

    @Override
    public AlterReplicaLogDirsRequest parse(Readable request, short version) {
        return AlterReplicaLogDirsRequest.read(request, version);
    }

    @Override
    public void handle(AlterReplicaLogDirsRequest request, Call call) {
        boolean allowed = call.caller().checkCluster(Operation.ALTER);
        Errors otherwise = allowed ? Errors.LOG_DIR_NOT_FOUND : Errors.CLUSTER_AUTHORIZATION_FAILED;
        String own = broker.logDirectory().path();
        MetadataImage image = topics.metadata();
        List<AlterReplicaLogDirTopicResult> results = new ArrayList<>();
        for (AlterReplicaLogDirsRequest.Directory directory : request.directories()) {
            boolean here = allowed && directory.path().equals(own);
            directory
                    .topics()
                    .forEach(topic ->
                            results.add(
                                    result(
                                            topic,
                                            index ->
                                                    here
                                                            ? state(topic, index, image)
                                                            : otherwise)));
        }
        call.reply(new AlterReplicaLogDirsResponseData().setResults(results));
    }

    private AlterReplicaLogDirTopicResult result(
            NamedPartitions topic, IntFunction<Errors> errors) {
        return new AlterReplicaLogDirTopicResult()
                .setTopicName(topic.topic())
                .setPartitions(
                        topic.partitions().stream()
                                .map(index ->
                                        new AlterReplicaLogDirPartitionResult()
                                                .setPartitionIndex(index)
                                                .setErrorCode(errors.apply(index).code()))
                                .toList());
    }

    /** A replica that is still on its way here is not available: the tool waits for it. */
    private Errors state(NamedPartitions topic, int index, MetadataImage image) {
        if (index < 0) {
            return Errors.UNKNOWN_TOPIC_OR_PARTITION;
        }
        TopicPartition name = new TopicPartition(topic.topic(), index);
        if (records.status(name).isPresent()) {
            return Errors.NONE;
        }
        return image.partition(name).isPresent()
                ? Errors.REPLICA_NOT_AVAILABLE
                : Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }
}
