package io.mlog.benchmarks.tiering;

import io.mlog.benchmarks.InTurnProducer;
import io.mlog.benchmarks.brokers.Cluster;
import io.mlog.benchmarks.loads.Consume;
import java.io.IOException;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;

/** The benchmarks' topic on one broker. It has one partition with records of 1 KiB. */
record TieredTopic(Cluster broker) {
    static final int RECORD_BYTES = 1024;

    /** mlog uploads objects of this size. Kafka uploads segments, so those get the same size. */
    static final int OBJECT_BYTES = 64 << 20;

    static final int OBJECT_RECORDS = OBJECT_BYTES / RECORD_BYTES;

    private static final String NAME = "tiered";
    private static final TopicPartition PARTITION = new TopicPartition(NAME, 0);

    void create(Map<String, String> configs) throws InterruptedException {
        broker.createTopic(NAME, 1, configs);
    }

    /** Creates and fills the topic, and waits until its first records exist only in the store. */
    void createRemote(int records) throws InterruptedException {
        create(
                Map.of(
                        "remote.storage.enable", "true",
                        "local.retention.bytes", "1",
                        "segment.bytes", String.valueOf(OBJECT_BYTES)));
        // Only full batches are sent, so that all brokers store the same batches.
        try (var producer = broker.producer("batch.size=65536 linger.ms=10000")) {
            // The further records close the last segment and the last object that are read.
            write(producer, new InTurnProducer(records + 2 * OBJECT_RECORDS, 0));
        }
        broker.await(
                "the records have left the local log",
                () -> offset(OffsetSpec.earliestLocal()) >= records);
    }

    /** Returns the seconds until all records were acknowledged. */
    double write(KafkaProducer<byte[], byte[]> producer, InTurnProducer load) {
        byte[] value = new byte[RECORD_BYTES];
        new Random(1).nextBytes(value);
        return load.write(producer, NAME, 1, value);
    }

    /**
     * Reads the first records with a new consumer that has default settings; returns the seconds.
     */
    double read(int records) throws IOException {
        return Consume.read(broker, PARTITION, records);
    }

    long offset(OffsetSpec which) throws InterruptedException, ExecutionException {
        return broker.admin()
                .listOffsets(Map.of(PARTITION, which))
                .partitionResult(PARTITION)
                .get()
                .offset();
    }
}
