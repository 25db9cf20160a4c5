package io.mlog.systemtests.power;

import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.history.DatedHistory;
import io.mlog.systemtests.history.RecordId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Idempotent producers that write many small batches with acks=all, to one new topic after the
 * other, and what they were told when.
 */
final class Load implements AutoCloseable {
    private static final int WRITERS = 3;
    private static final int PARTITIONS = 3;
    private static final int RECORDS_OF_A_TOPIC = 1_000;

    private final String address;
    private final Shape shape;
    private final Admin admin;
    private final Map<String, List<DatedHistory>> topics = new ConcurrentHashMap<>();
    private final AtomicReference<@Nullable Exception> refusal = new AtomicReference<>();

    /**
     * The size of the records.
     *
     * @param keyBytes 0 for no key
     * @param mostUnacknowledged records of each writer
     */
    record Shape(int keyBytes, int mostUnacknowledged) {
        static final Shape SMALL = new Shape(0, 100);

        /** Every round of the journal has several blocks, and no partition bypasses the journal. */
        static final Shape LARGE_ROUNDS = new Shape(8200, PARTITIONS);
    }

    Load(String address, Shape shape) {
        this.address = address;
        this.shape = shape;
        this.admin = KafkaClients.admin(address);
    }

    /** Writes so many records with each writer; returns when all of them are acknowledged. */
    void write(int records) throws Exception {
        List<Future<?>> writers = new ArrayList<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(WRITERS)) {
            for (int id = 0; id < WRITERS; id++) {
                int writer = id;
                writers.add(threads.submit(() -> write(writer, records)));
            }
        }
        for (Future<?> writer : writers) {
            writer.get();
        }
        Exception refused = refusal.get();
        if (refused != null) {
            throw new AssertionError("a record was not acknowledged", refused);
        }
    }

    private void write(int writer, int records) {
        Semaphore room = new Semaphore(shape.mostUnacknowledged());
        byte[] key =
                shape.keyBytes() == 0
                        ? null
                        : "k".repeat(shape.keyBytes()).getBytes(StandardCharsets.UTF_8);
        Map<String, Object> smallBatches = Map.of("batch.size", 500);
        try (KafkaProducer<byte[], byte[]> producer =
                KafkaClients.producer(address, smallBatches)) {
            for (int number = 0; number < records; number++) {
                String topic = "topic-" + number / RECORDS_OF_A_TOPIC;
                int partition = number % PARTITIONS;
                DatedHistory history = topics.computeIfAbsent(topic, this::create).get(partition);
                RecordId record = new RecordId(writer, number);
                room.acquireUninterruptibly();
                history.sent(record);
                producer.send(
                        new ProducerRecord<>(topic, partition, key, record.bytes()),
                        (metadata, e) -> {
                            long nanos = System.nanoTime();
                            if (e == null) {
                                history.acknowledged(record, metadata.offset(), nanos);
                            } else {
                                refusal.compareAndSet(null, e);
                            }
                            room.release();
                        });
            }
        }
    }

    private List<DatedHistory> create(String topic) {
        List<DatedHistory> partitions = new ArrayList<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            partitions.add(new DatedHistory(topic + "-" + partition));
        }
        try {
            admin.createTopics(List.of(new NewTopic(topic, PARTITIONS, (short) 1))).all().get();
        } catch (InterruptedException | ExecutionException e) {
            throw new AssertionError("topic " + topic + " was not created", e);
        }
        return partitions;
    }

    /** What was told of each partition. */
    Map<TopicPartition, DatedHistory> told() {
        Map<TopicPartition, DatedHistory> told = new HashMap<>();
        topics.forEach((topic, partitions) -> {
            for (int partition = 0; partition < partitions.size(); partition++) {
                told.put(new TopicPartition(topic, partition), partitions.get(partition));
            }
        });
        return told;
    }

    @Override
    public void close() {
        admin.close();
    }
}
