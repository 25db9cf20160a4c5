package io.mlog.links.rollback;

import io.mlog.links.sync.Leaders;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.records.MarkerBatch;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;

/**
 * Appends to a partition on Kafka, and checks the offsets that Kafka assigns. Methods block and
 * never retry. After a failure, any part of the request may have been appended.
 */
record ReplayWriter(Leaders source, TopicPartition partition) {
    /** Neither Kafka nor mlog assigns producer IDs from here on. They are exact as JSON numbers. */
    static final long FIRST_PRODUCER_ID = 3L << 51;

    private static final int TIMEOUT_MS = 10_000;

    /** Version 7 adds zstd, and version 9 is the newest of Kafka 2.8. */
    private static final short MIN_VERSION = 7;

    private static final short MAX_VERSION = 9;

    /** The ID of a producer that begins at this offset, which no earlier rollback has used. */
    static long producerIdAt(long offset) {
        return FIRST_PRODUCER_ID + offset;
    }

    void produce(long offset, ByteBuffer batch) {
        ProduceRequestData data =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MS);
        data.topicData()
                .add(
                        new TopicProduceData()
                                .setName(partition.topic())
                                .setPartitionData(
                                        List.of(
                                                new PartitionProduceData()
                                                        .setIndex(partition.partition())
                                                        .setRecords(
                                                                MemoryRecords.readableRecords(
                                                                        batch)))));
        var result =
                source.send(
                                partition,
                                new ProduceRequest.Builder(MIN_VERSION, MAX_VERSION, data),
                                ProduceResponse.class)
                        .data()
                        .responses()
                        .iterator()
                        .next()
                        .partitionResponses()
                        .getFirst();
        check(offset, Errors.forCode(result.errorCode()));
        requireOffset(offset, result.baseOffset());
    }

    /**
     * Uses up offsets with abort markers, which no consumer receives. Kafka rejects a gap batch.
     */
    void fill(long offset, List<MarkerBatch> fillers) {
        var topic =
                new WritableTxnMarkerTopic()
                        .setName(partition.topic())
                        .setPartitionIndexes(List.of(partition.partition()));
        var data = new WriteTxnMarkersRequestData();
        for (MarkerBatch filler : fillers) {
            data.markers()
                    .add(
                            new WritableTxnMarker()
                                    .setProducerId(filler.producerId())
                                    .setProducerEpoch(filler.epoch())
                                    .setCoordinatorEpoch(filler.coordinatorEpoch())
                                    .setTransactionResult(filler.commit())
                                    .setTopics(List.of(topic)));
        }
        var request = new WriteTxnMarkersRequest.Builder(data);
        source.send(partition, request, WriteTxnMarkersResponse.class)
                .errorCounts()
                .keySet()
                .forEach(error -> check(offset, error));
        // The response has no offsets, and only one result for all markers of a producer ID.
        requireOffset(offset + fillers.size(), source.highWatermark(partition));
    }

    /** The error is retriable, because the next attempt first compares the logs. */
    private void requireOffset(long expected, long actual) {
        if (actual != expected) {
            throw new MlogException(
                    ErrorCode.OFFSET_NOT_AVAILABLE,
                    "%s is at offset %d on the source instead of %d"
                            .formatted(partition, actual, expected));
        }
    }

    private void check(long offset, Errors error) {
        if (error == Errors.NONE) {
            return;
        }
        if (error == Errors.INVALID_PRODUCER_EPOCH
                || error == Errors.TRANSACTION_COORDINATOR_FENCED
                || error == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER) {
            throw new MlogException(
                    ErrorCode.OFFSET_NOT_AVAILABLE,
                    "a delayed request of an earlier attempt has written offset %d of %s on the source (%s)"
                            .formatted(offset, partition, error));
        }
        String remedy =
                switch (error) {
                    case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE ->
                            "raise the topic's max.message.bytes or segment.bytes on the source";
                    case INVALID_TIMESTAMP ->
                            "raise the topic's limits for timestamps on the source";
                    case TOPIC_AUTHORIZATION_FAILED -> "grant the link's user WRITE on the topic";
                    case CLUSTER_AUTHORIZATION_FAILED ->
                            "grant the link's user ALTER on the cluster, or CLUSTER_ACTION before Kafka 3.8";
                    default -> "check the topic on the source";
                };
        // A leader may still apply the fence for a moment after its removal.
        boolean temporary =
                error.exception() instanceof RetriableException
                        || error == Errors.MESSAGE_TOO_LARGE
                        || error == Errors.TOPIC_AUTHORIZATION_FAILED;
        throw new MlogException(
                temporary ? ErrorCode.BROKER_NOT_AVAILABLE : ErrorCode.INVALID_REQUEST,
                "the source returns %s for offset %d of %s: %s"
                        .formatted(error, offset, partition, remedy));
    }
}
