package io.mlog.systemtests.clients;

import io.mlog.systemtests.harness.KafkaClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;

/** Kafka's Java producer with the row's name for a transactional id, ready to begin. One thread. */
final class TransactionalWriter implements AutoCloseable {
    /**
     * Longer than a row waits for anything, so that no time-out does the work of something else.
     */
    static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final KafkaProducer<byte[], byte[]> producer;
    private final String topic;

    /** Of the row's topic. */
    TransactionalWriter(Stage stage) {
        this(stage, stage.topic(), TIMEOUT);
    }

    TransactionalWriter(Stage stage, String topic, Duration timeout) {
        this.topic = topic;
        this.producer =
                KafkaClients.producer(
                        stage.addresses(),
                        Map.of(
                                "transactional.id",
                                stage.name(),
                                "transaction.timeout.ms",
                                Math.toIntExact(timeout.toMillis())));
        try {
            producer.initTransactions();
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    KafkaProducer<byte[], byte[]> producer() {
        return producer;
    }

    /** Begins a transaction, and waits until every partition has these values. */
    TransactionalWriter begin(String... values) throws Exception {
        producer.beginTransaction();
        send(values);
        return this;
    }

    /** More of them in the open transaction. */
    void send(String... values) throws Exception {
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        for (var partition : producer.partitionsFor(topic)) {
            for (String value : values) {
                sent.add(
                        producer.send(
                                new ProducerRecord<>(
                                        topic, partition.partition(), null, Stage.bytes(value))));
            }
        }
        for (Future<RecordMetadata> future : sent) {
            future.get();
        }
    }

    void commit() {
        producer.commitTransaction();
    }

    void abort() {
        producer.abortTransaction();
    }

    /** As by a crash: an open transaction stays open. */
    @Override
    public void close() {
        producer.close(Duration.ZERO);
    }
}
