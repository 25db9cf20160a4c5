package io.mlog.links.rollback;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.links.sync.Leaders;
import io.mlog.model.TopicPartition;
import io.mlog.records.BatchHeader;
import io.mlog.records.Codec;
import io.mlog.records.MarkerBatch;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.records.RecordHeader;
import io.mlog.records.RecordReader;
import io.mlog.records.Room;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;
import org.jspecify.annotations.Nullable;

/**
 * The leader of one partition, which checks sequences and epochs as Kafka does and returns three
 * batches for a fetch.
 */
final class MemoryLeader implements Leaders {
    private final TreeMap<Long, ByteBuffer> byLastOffset = new TreeMap<>();
    private final TreeMap<Long, AbortedTransaction> abortedByMarker = new TreeMap<>();
    final Map<Long, Integer> nextSequences = new HashMap<>();
    private final Map<Long, MarkerBatch> lastMarkers = new HashMap<>();

    /** The markers of the last request that a fault has kept from being appended. */
    final Queue<MarkerBatch> delayed = new ArrayDeque<>();

    /** Of the records that are written next. */
    @Nullable String key;

    long start;
    long end;

    /** Runs before and after every batch or marker of a request. */
    Runnable fault = () -> {};

    void write(String... values) {
        append(batch(values).build());
    }

    void transaction(boolean commit, String... values) {
        RecordBatchBuilder builder = batch(values);
        builder.producer(7, (short) 0, 0);
        builder.transactional();
        long first = append(builder.build());
        if (!commit) {
            abortedByMarker.put(
                    end, new AbortedTransaction().setProducerId(7).setFirstOffset(first));
        }
        marker(7, commit);
    }

    private RecordBatchBuilder batch(String... values) {
        RecordBatchBuilder builder = new RecordBatchBuilder(100, 1 << 20);
        builder.reset(Codec.GZIP);
        for (String value : values) {
            builder.append(
                    1000 + end + builder.count(),
                    key == null ? null : UTF_8.encode(key),
                    UTF_8.encode(value),
                    List.of(new RecordHeader("h", null)));
        }
        return builder;
    }

    void marker(long producerId, boolean commit) {
        append(new MarkerBatch(producerId, (short) 0, commit, 0).encode(0));
    }

    Errors offer(MarkerBatch marker) {
        MarkerBatch last = lastMarkers.getOrDefault(marker.producerId(), marker);
        if (marker.epoch() < last.epoch()) {
            return Errors.INVALID_PRODUCER_EPOCH;
        }
        if (marker.coordinatorEpoch() < last.coordinatorEpoch()) {
            return Errors.TRANSACTION_COORDINATOR_FENCED;
        }
        lastMarkers.put(marker.producerId(), marker);
        append(marker.encode(0));
        return Errors.NONE;
    }

    private long append(ByteBuffer batch) {
        ByteBuffer copy = ByteBuffer.allocate(batch.remaining()).put(batch.duplicate()).flip();
        BatchHeader.assign(copy, 0, end, 0);
        end = BatchHeader.lastOffset(copy, 0) + 1;
        byLastOffset.put(end - 1, copy);
        return BatchHeader.baseOffset(copy, 0);
    }

    /** Removes the batch with that offset, as compaction does. */
    void remove(long offset) {
        byLastOffset.tailMap(offset, true).pollFirstEntry();
    }

    /** The records as {@code offset=value}, including aborted ones. */
    List<String> records() {
        List<String> all = new ArrayList<>();
        for (ByteBuffer batch : byLastOffset.values()) {
            if (!BatchHeader.control(batch, 0)) {
                RecordReader.open(batch, 0, 1 << 20)
                        .forEachRemaining(record ->
                                all.add(
                                        record.offset()
                                                + "="
                                                + UTF_8.decode(
                                                        Objects.requireNonNull(record.value()))));
            }
        }
        return all;
    }

    @Override
    public <R extends AbstractResponse> R send(
            TopicPartition partition, AbstractRequest.Builder<?> request, Class<R> type) {
        if (request instanceof WriteTxnMarkersRequest.Builder markers) {
            delayed.clear();
            for (var marker : markers.data.markers()) {
                delayed.add(
                        new MarkerBatch(
                                marker.producerId(),
                                marker.producerEpoch(),
                                marker.transactionResult(),
                                marker.coordinatorEpoch()));
            }
            fault.run();
            Errors last = Errors.NONE;
            while (!delayed.isEmpty()) {
                last = offer(delayed.remove());
                fault.run();
            }
            var name = new org.apache.kafka.common.TopicPartition(partition.topic(), 0);
            return type.cast(new WriteTxnMarkersResponse(Map.of(0L, Map.of(name, last))));
        }
        fault.run();
        var sent =
                ((ProduceRequest) request.build())
                        .data()
                        .topicData()
                        .iterator()
                        .next()
                        .partitionData()
                        .getFirst();
        ByteBuffer batch = ((MemoryRecords) sent.records()).buffer();
        var result = new ProduceResponseData.PartitionProduceResponse();
        if (BatchHeader.baseSequence(batch, 0)
                == nextSequences.getOrDefault(BatchHeader.producerId(batch, 0), 0)) {
            nextSequences.merge(
                    BatchHeader.producerId(batch, 0),
                    BatchHeader.recordCount(batch, 0),
                    Integer::sum);
            result.setBaseOffset(append(batch));
        } else {
            result.setErrorCode(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER.code());
        }
        fault.run();
        ProduceResponseData response = new ProduceResponseData();
        response.responses()
                .add(
                        new ProduceResponseData.TopicProduceResponse()
                                .setPartitionResponses(List.of(result)));
        return type.cast(new ProduceResponse(response));
    }

    @Override
    public PartitionData fetch(
            TopicPartition partition, long offset, IsolationLevel isolation, Room room) {
        if (offset < start || offset > end) {
            throw new AssertionError("offset " + offset + " is out of range");
        }
        ByteBuffer bytes = ByteBuffer.allocate(10_000);
        byLastOffset.tailMap(offset).values().stream()
                .limit(3)
                .forEach(batch -> bytes.put(batch.duplicate()));
        return new PartitionData()
                .setRecords(MemoryRecords.readableRecords(bytes.flip()))
                .setAbortedTransactions(List.copyOf(abortedByMarker.tailMap(offset).values()));
    }

    @Override
    public long logStartOffset(TopicPartition partition) {
        return start;
    }

    @Override
    public long highWatermark(TopicPartition partition) {
        return end;
    }
}
