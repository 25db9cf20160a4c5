package io.mlog.links.sync;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.records.BatchHeader;
import io.mlog.records.Room;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;

/**
 * Reads the partitions of one cluster as a consumer. Methods block, and fail with an MlogException.
 */
public interface Leaders {
    int FETCH_BYTES = 1 << 20;

    int MIN_FETCH_BYTES = 16 << 10;

    /** A leader may have to download the records from its remote store. */
    int FETCH_WAIT_MS = 500;

    /** The last version that addresses topics by name, and the newest of Kafka 2.8. */
    short FETCH_VERSION = 12;

    /** Sends a request to the partition's leader. */
    <R extends AbstractResponse> R send(
            TopicPartition partition, AbstractRequest.Builder<?> request, Class<R> type);

    /** The same for a fetch request. The response stays taken from {@code room}. */
    default FetchResponse sendFetch(
            TopicPartition partition, AbstractRequest.Builder<?> request, Room room) {
        FetchResponse response = send(partition, request, FetchResponse.class);
        response.data().responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .forEach(each -> room.take(FetchResponse.recordsSize(each)));
        return response;
    }

    /**
     * Fetches the records at an offset, with smaller requests if a slow remote store returns none.
     * The last batch may be incomplete. The records stay taken from {@code room}.
     */
    default PartitionData fetch(
            TopicPartition partition, long offset, IsolationLevel isolation, Room room) {
        for (int maxBytes = FETCH_BYTES; ; maxBytes /= 4) {
            PartitionData fetched = fetch(partition, offset, isolation, maxBytes, room);
            long end =
                    isolation == IsolationLevel.READ_COMMITTED
                            ? fetched.lastStableOffset()
                            : fetched.highWatermark();
            if (FetchResponse.recordsSize(fetched) > 0
                    || offset >= end
                    || maxBytes <= MIN_FETCH_BYTES) {
                return fetched;
            }
        }
    }

    private PartitionData fetch(
            TopicPartition partition,
            long offset,
            IsolationLevel isolation,
            int maxBytes,
            Room room) {

        FetchPartition wanted =
                new FetchPartition()
                        .setPartition(partition.partition())
                        .setFetchOffset(offset)
                        .setPartitionMaxBytes(maxBytes);
        FetchRequestData data =
                new FetchRequestData()
                        .setMaxWaitMs(FETCH_WAIT_MS)
                        .setMinBytes(1)
                        .setMaxBytes(maxBytes)
                        .setIsolationLevel(isolation.id())
                        .setTopics(
                                List.of(
                                        new FetchTopic()
                                                .setTopic(partition.topic())
                                                .setPartitions(List.of(wanted))));
        var request =
                new AbstractRequest.Builder<FetchRequest>(ApiKeys.FETCH, FETCH_VERSION) {
                    @Override
                    public FetchRequest build(short version) {
                        return new FetchRequest(data, version);
                    }
                };
        FetchResponseData response = sendFetch(partition, request, room).data();
        check(partition, response.errorCode());
        // A throttled response has no partitions.
        PartitionData fetched =
                response.responses().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .findFirst()
                        .orElseGet(PartitionData::new);
        check(partition, fetched.errorCode());

        return fetched;
    }

    /** The bytes of a fetch that includes open and aborted transactions. */
    default ByteBuffer batches(TopicPartition partition, long offset, Room room) {
        return ((MemoryRecords)
                        FetchResponse.recordsOrFail(
                                fetch(partition, offset, IsolationLevel.READ_UNCOMMITTED, room)))
                .buffer()
                .slice();
    }

    /** Whether a complete batch, in any message format, begins at that position. */
    static boolean hasBatch(ByteBuffer batches, int at) {
        int left = batches.limit() - at - BatchHeader.LOG_OVERHEAD;
        return left > 0
                && BatchHeader.batchLength(batches, at) > 0
                && BatchHeader.batchLength(batches, at) <= left;
    }

    default long logStartOffset(TopicPartition partition) {
        return offset(
                partition, ListOffsetsRequest.EARLIEST_TIMESTAMP, IsolationLevel.READ_UNCOMMITTED);
    }

    default long highWatermark(TopicPartition partition) {
        return offset(
                partition, ListOffsetsRequest.LATEST_TIMESTAMP, IsolationLevel.READ_UNCOMMITTED);
    }

    default long lastStableOffset(TopicPartition partition) {
        return offset(
                partition, ListOffsetsRequest.LATEST_TIMESTAMP, IsolationLevel.READ_COMMITTED);
    }

    private long offset(TopicPartition partition, long timestamp, IsolationLevel isolation) {
        var wanted =
                new ListOffsetsPartition()
                        .setPartitionIndex(partition.partition())
                        .setTimestamp(timestamp);
        var request =
                ListOffsetsRequest.Builder.forConsumer(true, isolation)
                        .setTargetTimes(
                                List.of(
                                        new ListOffsetsTopic()
                                                .setName(partition.topic())
                                                .setPartitions(List.of(wanted))));
        var found =
                send(partition, request, ListOffsetsResponse.class)
                        .topics()
                        .getFirst()
                        .partitions()
                        .getFirst();
        check(partition, found.errorCode());
        return found.offset();
    }

    private void check(TopicPartition partition, short code) {
        Errors error = Errors.forCode(code);
        if (error != Errors.NONE) {
            boolean temporary =
                    error == Errors.OFFSET_OUT_OF_RANGE
                            || error.exception() instanceof RetriableException;
            throw new MlogException(
                    temporary ? ErrorCode.OFFSET_NOT_AVAILABLE : ErrorCode.INVALID_REQUEST,
                    "%s returned %s for %s".formatted(this, error, partition));
        }
    }
}
