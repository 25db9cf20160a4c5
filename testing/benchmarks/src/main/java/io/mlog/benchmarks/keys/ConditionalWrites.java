package io.mlog.benchmarks.keys;

import io.mlog.benchmarks.brokers.Cluster;
import io.mlog.benchmarks.brokers.PlainConnection;
import io.mlog.model.AppendHeaders;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Sends conditional writes with acks=all in the Kafka protocol. As in pgbench, a few threads serve
 * all connections, and each connection has one request in flight.
 */
final class ConditionalWrites {
    static final int THREADS = 2;

    private static final int TIMEOUT_MS = 30_000;
    private static final byte[] VALUE = KeyedTopic.VALUE.getBytes(StandardCharsets.US_ASCII);

    private final Cluster broker;
    private final KeyedTopic topic;
    private final WriteOrder order;

    /**
     * The offset of each key's last record. Only the thread of the key's client uses an element.
     */
    private final int[] offsets;

    private long firstWrite;

    ConditionalWrites(Cluster broker, KeyedTopic topic, WriteOrder order) {
        this.broker = broker;
        this.topic = topic;
        this.order = order;
        this.offsets = IntStream.range(0, topic.keys()).toArray();
    }

    /** Runs one round. */
    double perSecond() throws Exception {
        List<PlainConnection> connections = new ArrayList<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(THREADS)) {
            while (connections.size() < WriteOrder.CLIENTS) {
                connections.add(new PlainConnection(broker.nodes().getFirst()));
            }
            List<Callable<Long>> work =
                    IntStream.range(0, THREADS)
                            .<Callable<Long>>mapToObj(thread -> () -> write(connections, thread))
                            .toList();
            long beganNanos = System.nanoTime();
            long writes = 0;
            for (Future<Long> each : threads.invokeAll(work)) {
                writes += each.get();
            }
            firstWrite += order.writesPerClient();
            return writes * 1e9 / (System.nanoTime() - beganNanos);
        } finally {
            for (PlainConnection each : connections) {
                each.close();
            }
        }
    }

    /** Returns the number of acknowledged writes. */
    private long write(List<PlainConnection> connections, int thread) throws IOException {
        long acknowledged = 0;
        long end = firstWrite + order.writesPerClient();
        for (long write = firstWrite; write <= end; write++) {
            for (int client = thread; client < connections.size(); client += THREADS) {
                if (write > firstWrite) {
                    offsets[order.key(client, write - 1)] = offsetFrom(connections.get(client));
                    acknowledged++;
                }
                if (write < end) {
                    connections.get(client).send(request(order.key(client, write)));
                }
            }
        }
        return acknowledged;
    }

    private ProduceRequestData request(int key) {
        Header[] condition = {
            new RecordHeader(
                    AppendHeaders.IF_OFFSET,
                    Integer.toString(offsets[key]).getBytes(StandardCharsets.US_ASCII))
        };
        SimpleRecord record =
                new SimpleRecord(System.currentTimeMillis(), KeyedTopic.key(key), VALUE, condition);
        var partition =
                new ProduceRequestData.PartitionProduceData()
                        .setRecords(MemoryRecords.withRecords(Compression.NONE, record));
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MS);
        request.topicData()
                .add(
                        new ProduceRequestData.TopicProduceData()
                                .setName(topic.name())
                                .setPartitionData(List.of(partition)));
        return request;
    }

    private static int offsetFrom(PlainConnection connection) throws IOException {
        var result =
                connection
                        .receive(new ProduceResponseData())
                        .responses()
                        .iterator()
                        .next()
                        .partitionResponses()
                        .getFirst();
        if (result.errorCode() != 0) {
            throw new IOException("a conditional write failed: " + result.errorMessage());
        }
        return Math.toIntExact(result.baseOffset());
    }
}
