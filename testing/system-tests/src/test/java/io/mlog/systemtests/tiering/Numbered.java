package io.mlog.systemtests.tiering;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.systemtests.harness.KafkaClients;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;

/**
 * Writes records whose bytes follow from their offsets, so that a reader can check any of them. The
 * producer is idempotent and the topic's only one, so a duplicate shifts every later record.
 */
public final class Numbered implements AutoCloseable {
    static final int RECORD_BYTES = 8 << 10;
    static final int PER_MIB = (1 << 20) / RECORD_BYTES;

    private final String addresses;
    private final TieredTopic topic;
    private final KafkaProducer<byte[], byte[]> producer;
    private final AtomicLong end;

    Numbered(String addresses, TieredTopic topic) throws Exception {
        this.addresses = addresses;
        this.topic = topic;
        this.end = new AtomicLong(topic.end());
        this.producer =
                KafkaClients.producer(
                        addresses,
                        Map.of(
                                "batch.size",
                                128 << 10,
                                "delivery.timeout.ms",
                                600_000,
                                "retry.backoff.max.ms",
                                200,
                                "reconnect.backoff.max.ms",
                                200));
    }

    /** Writes so many records with a producer of their own, and returns the offset after them. */
    public static long write(String addresses, TieredTopic topic, long count) throws Exception {
        try (Numbered records = new Numbered(addresses, topic)) {
            return records.write(count);
        }
    }

    /** Returns the offset after the new records, when they are acknowledged. One thread. */
    long write(long count) throws Exception {
        Queue<Future<RecordMetadata>> sent = new ArrayDeque<>();
        for (long offset = end(); offset < end() + count; offset++) {
            sent.add(
                    producer.send(
                            new ProducerRecord<>(
                                    topic.name(),
                                    0,
                                    Long.toString(offset).getBytes(UTF_8),
                                    value(offset))));
            if (sent.size() > 16 * PER_MIB) {
                sent.remove().get();
            }
        }
        producer.flush();
        for (Future<RecordMetadata> each : sent) {
            each.get();
        }
        return end.addAndGet(count);
    }

    /** The offset after the last acknowledged record. Any thread. */
    long end() {
        return end.get();
    }

    /** Checks every record from offset 0 on. */
    void verify() {
        verify(addresses, topic, 0, end());
    }

    public static void verify(String addresses, TieredTopic topic, long from, long to) {
        try (var consumer = Reading.consumer(addresses, topic, from, Map.of())) {
            verify(consumer, from, to);
        }
    }

    /** Checks that the consumer's next records are those from {@code from} up to {@code to}. */
    static void verify(KafkaConsumer<byte[], byte[]> consumer, long from, long to) {
        long[] next = {from};
        Reading.until(consumer, to, record -> verify(record, next[0]++));
        if (next[0] < to) {
            throw new AssertionError(
                    "the consumer skipped offsets %d to %d".formatted(next[0], to - 1));
        }
    }

    static void verify(ConsumerRecord<byte[], byte[]> record, long offset) {
        if (record.offset() != offset || !Arrays.equals(record.value(), value(offset))) {
            throw new AssertionError(
                    "expected the record of offset %d, but got %s"
                            .formatted(offset, Reading.line(record)));
        }
    }

    static byte[] value(long offset) {
        byte[] value = new byte[RECORD_BYTES];
        new SplittableRandom(offset).nextBytes(value);
        return value;
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
    }
}
