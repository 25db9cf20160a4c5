package io.mlog.systemtests.archives;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.systemtests.harness.KafkaClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** A producer of numbered records with keys and headers. One thread at a time. */
final class Writer implements AutoCloseable {
    static final long FIRST_TIMESTAMP_MS = 1_700_000_000_000L;
    private static final AtomicLong NUMBERS = new AtomicLong();

    final KafkaProducer<byte[], byte[]> producer;

    /** An acknowledged record. */
    record Written(ProducerRecord<byte[], byte[]> record, RecordMetadata metadata) {
        /** The line of {@link Contents} for this record. */
        String line() {
            return Records.line(
                    partition(),
                    metadata.offset(),
                    metadata.timestamp(),
                    record.key(),
                    record.value(),
                    record.headers());
        }

        String committedLine() {
            return Records.committedLine(partition(), metadata.offset(), record.value());
        }

        private TopicPartition partition() {
            return new TopicPartition(metadata.topic(), metadata.partition());
        }
    }

    Writer(String address, Map<String, Object> settings) {
        producer = KafkaClients.producer(address, settings);
    }

    /** Writes so many records together. Each value begins with the label. */
    List<Written> write(String topic, int partition, int count, String label) throws Exception {
        List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            long number = NUMBERS.incrementAndGet();
            records.add(record(topic, partition, "key " + number, label + " " + number));
        }
        return write(records);
    }

    Written put(String topic, String key, @Nullable String value) throws Exception {
        return write(List.of(record(topic, 0, key, value))).getFirst();
    }

    private List<Written> write(List<ProducerRecord<byte[], byte[]>> records) throws Exception {
        List<Future<RecordMetadata>> sent = records.stream().map(producer::send).toList();
        producer.flush();
        List<Written> written = new ArrayList<>();
        for (int i = 0; i < records.size(); i++) {
            written.add(new Written(records.get(i), sent.get(i).get()));
        }
        return written;
    }

    private static ProducerRecord<byte[], byte[]> record(
            String topic, int partition, String key, @Nullable String value) {
        long number = NUMBERS.incrementAndGet();
        var record =
                new ProducerRecord<>(
                        topic,
                        partition,
                        FIRST_TIMESTAMP_MS + number,
                        key.getBytes(UTF_8),
                        value == null ? null : value.getBytes(UTF_8));
        record.headers().add("trace", Long.toString(number).getBytes(UTF_8)).add("none", null);
        return record;
    }

    /** Leaves an open transaction open. */
    @Override
    public void close() {
        producer.close(Duration.ZERO);
    }
}
