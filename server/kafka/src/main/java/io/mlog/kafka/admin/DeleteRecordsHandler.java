package io.mlog.kafka.admin;

import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.HashedByIdentity;
import io.mlog.kafka.api.ServiceFutures;
import io.mlog.model.ErrorCode;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.model.TopicPartition;
import io.mlog.services.records.RecordService;
import io.mlog.services.security.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResultCollection;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResultCollection;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;

/**
 * DeleteRecords: raises log start offsets. The low watermark in the answer is the log start offset.
 */
public final class DeleteRecordsHandler implements ApiHandler<DeleteRecordsRequestData> {
    private static final ApiVersionRange VERSIONS =
            ApiVersionRange.of(ApiKeys.DELETE_RECORDS, 0, 2);

    /** A waiting request outlives its connection, so its wait is bounded. */
    private static final long MAX_TIMEOUT_MS = 60_000;

    private final RecordService records;

    public DeleteRecordsHandler(RecordService records) {
        this.records = records;
    }

    @Override
    public ApiVersionRange versions() {
        return VERSIONS;
    }

    @Override
    public DeleteRecordsRequestData parse(Readable request, short version) {
        return new DeleteRecordsRequestData(request, version);
    }

    @Override
    public void handle(DeleteRecordsRequestData request, Call call) {
        List<CompletableFuture<DeleteRecordsTopicResult>> results = new ArrayList<>();
        long timeoutMs =
                request.timeoutMs() > 0
                        ? Math.min(request.timeoutMs(), MAX_TIMEOUT_MS)
                        : RecordService.DELETE_TIMEOUT_MS;
        request.topics().forEach(topic -> results.add(delete(topic, timeoutMs, call.caller())));
        call.replyWhen(
                ServiceFutures.all(results)
                        .thenApply(done ->
                                new DeleteRecordsResponseData()
                                        .setTopics(
                                                new DeleteRecordsTopicResultCollection(
                                                        done.iterator()))));
    }

    private CompletableFuture<DeleteRecordsTopicResult> delete(
            DeleteRecordsTopic topic, long timeoutMs, Caller caller) {
        List<CompletableFuture<DeleteRecordsPartitionResult>> results = new ArrayList<>();
        topic.partitions()
                .forEach(partition ->
                        results.add(delete(topic.name(), partition, timeoutMs, caller)));
        return ServiceFutures.all(results)
                .thenApply(done ->
                        new HashedByIdentity.ShortenedTopic()
                                .setName(topic.name())
                                .setPartitions(
                                        new DeleteRecordsPartitionResultCollection(
                                                done.iterator())));
    }

    private CompletableFuture<DeleteRecordsPartitionResult> delete(
            String topic, DeleteRecordsPartition partition, long timeoutMs, Caller caller) {
        int index = partition.partitionIndex();
        if (index < 0) {
            short unknown = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.kafkaCode();
            return CompletableFuture.completedFuture(refused(index, unknown));
        }
        if (partition.offset() < -1) {
            short outOfRange = ErrorCode.OFFSET_OUT_OF_RANGE.kafkaCode();
            return CompletableFuture.completedFuture(refused(index, outOfRange));
        }
        return ServiceFutures.settle(
                () -> {
                    caller.require(Operation.DELETE, ResourceType.TOPIC, topic);
                    return caller.audited(
                            "delete records",
                            Caller.resource(ResourceType.TOPIC, topic),
                            records.deleteRecords(
                                    new TopicPartition(topic, index),
                                    partition.offset(),
                                    timeoutMs));
                },
                logStartOffset ->
                        new HashedByIdentity.ShortenedPartition()
                                .setPartitionIndex(index)
                                .setLowWatermark(logStartOffset),
                refusal -> refused(index, refusal.code()));
    }

    private static DeleteRecordsPartitionResult refused(int index, short code) {
        return new HashedByIdentity.ShortenedPartition()
                .setPartitionIndex(index)
                .setLowWatermark(-1)
                .setErrorCode(code);
    }
}
