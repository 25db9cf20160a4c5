package io.mlog.systemtests.memory;

import io.mlog.systemtests.harness.KafkaClients;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** Loads that are small on the wire or few in number, and large in a broker's memory. */
final class LargeRecords {
    static final int MB = 1_000_000;

    /** A compacted topic whose segments close at once. */
    static final Map<String, String> COMPACTED =
            Map.of(
                    "cleanup.policy", "compact",
                    "segment.ms", "1",
                    "min.cleanable.dirty.ratio", "0.01");

    static final Map<String, String> FOR_LARGE_BATCHES =
            Map.of("max.message.bytes", Integer.toString(60 * MB));

    private LargeRecords() {}

    static void create(String address, String topic, Map<String, String> configs) throws Exception {
        try (Admin admin = KafkaClients.admin(address)) {
            admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(configs)))
                    .all()
                    .get();
        }
    }

    /** A producer that sends everything before a flush as one batch, and sends it only once. */
    static KafkaProducer<byte[], byte[]> producer(String address, String codec, int batchBytes) {
        return KafkaClients.producer(
                address,
                Map.of(
                        "compression.type",
                        codec,
                        "batch.size",
                        batchBytes,
                        "linger.ms",
                        30_000,
                        "max.request.size",
                        100 * MB,
                        "buffer.memory",
                        100 * MB,
                        "enable.idempotence",
                        false,
                        "retries",
                        0,
                        "request.timeout.ms",
                        60_000,
                        "delivery.timeout.ms",
                        120_000));
    }

    /** Writes one batch of records of zeros; the first and the last have the same key. */
    static void writeZeros(String address, String topic, String codec, int records, int bytes)
            throws Exception {
        byte[] value = new byte[bytes];
        try (var producer = producer(address, codec, 90 * MB)) {
            List<Future<?>> sent = new ArrayList<>();
            for (int i = 0; i < records; i++) {
                byte[] key = {(byte) (i == records - 1 ? 0 : i)};
                sent.add(producer.send(new ProducerRecord<>(topic, key, value)));
            }
            producer.flush();
            for (Future<?> each : sent) {
                each.get();
            }
        }
    }

    /** The offset of the first record, found by its timestamp. */
    static long lookUpByTime(String address, String topic) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        try (Admin admin = KafkaClients.admin(address)) {
            return admin.listOffsets(Map.of(partition, OffsetSpec.forTimestamp(1)))
                    .partitionResult(partition)
                    .get()
                    .offset();
        }
    }

    /** Runs the task that many times at once, and returns the results. */
    static <T> List<T> concurrently(int times, Callable<T> task) throws Exception {
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Future<T>> running = new ArrayList<>();
            for (int i = 0; i < times; i++) {
                running.add(threads.submit(task));
            }
            List<T> results = new ArrayList<>();
            for (Future<T> each : running) {
                results.add(each.get());
            }
            return results;
        }
    }
}
