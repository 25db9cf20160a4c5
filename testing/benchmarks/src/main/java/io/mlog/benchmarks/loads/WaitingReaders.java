package io.mlog.benchmarks.loads;

import io.mlog.benchmarks.Figure;
import io.mlog.benchmarks.Trial;
import io.mlog.benchmarks.brokers.Candidate;
import io.mlog.benchmarks.brokers.PlainConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * A producer has one record of 50 bytes in flight, and readers wait for it in a fetch. One thread
 * runs all of them on plain sockets, so no client competes with the broker until it acknowledges.
 */
public record WaitingReaders(String topic, int readers) {
    private static final int RECORD_BYTES = 50;
    private static final int FETCH_BYTES = 1 << 20;
    private static final int WAIT_MS = 30_000;

    /** The time that the broker gets to park each reader's fetch before the next record. */
    private static final Duration PARKING = Duration.ofNanos(40_000);

    public Map<Figure, Double> measure(Trial trial) throws Exception {
        trial.cluster().createTopic(topic, 1);
        Candidate.Node broker = trial.cluster().nodes().getFirst();
        List<PlainConnection> waiting = new ArrayList<>();
        try (PlainConnection producer = new PlainConnection(broker)) {
            while (readers > 0 && waiting.size() < trial.scaled(readers)) {
                waiting.add(new PlainConnection(broker));
                // A round trip keeps the connections from overflowing the broker's listen queue.
                waiting.getLast().send(fetch(0).setMaxWaitMs(0));
                waiting.getLast().receive(new FetchResponseData());
                waiting.getLast().send(fetch(0));
            }
            Latencies latencies = new Latencies();
            return latencies.measure(
                    trial,
                    () -> {
                        LockSupport.parkNanos(PARKING.toNanos() * waiting.size());
                        long offset = produce(producer, latencies);
                        for (PlainConnection reader : waiting) {
                            read(reader, offset);
                        }
                        return 1;
                    });
        } finally {
            for (PlainConnection reader : waiting) {
                reader.close();
            }
        }
    }

    private long produce(PlainConnection producer, Latencies latencies) throws IOException {
        var batch =
                MemoryRecords.withRecords(
                        Compression.NONE,
                        new SimpleRecord(System.currentTimeMillis(), new byte[RECORD_BYTES]));
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(WAIT_MS);
        var partitions = List.of(new PartitionProduceData().setRecords(batch));
        request.topicData().add(new TopicProduceData().setName(topic).setPartitionData(partitions));
        long sentNanos = System.nanoTime();
        producer.send(request);
        var response = producer.receive(new ProduceResponseData());
        latencies.addSince(sentNanos);
        var result = response.responses().iterator().next().partitionResponses().getFirst();
        Errors.forCode(result.errorCode()).maybeThrow();
        return result.baseOffset();
    }

    private void read(PlainConnection reader, long offset) throws IOException {
        boolean received;
        do {
            var response = reader.receive(new FetchResponseData());
            var result = response.responses().getFirst().partitions().getFirst();
            Errors.forCode(result.errorCode()).maybeThrow();
            received = FetchResponse.recordsSize(result) > 0;
            reader.send(fetch(received ? offset + 1 : offset));
        } while (!received);
    }

    private FetchRequestData fetch(long offset) {
        var partition =
                new FetchPartition().setFetchOffset(offset).setPartitionMaxBytes(FETCH_BYTES);
        var topics = List.of(new FetchTopic().setTopic(topic).setPartitions(List.of(partition)));
        return new FetchRequestData().setMinBytes(1).setMaxWaitMs(500).setTopics(topics);
    }
}
