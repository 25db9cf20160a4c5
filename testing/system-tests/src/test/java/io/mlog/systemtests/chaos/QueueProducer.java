package io.mlog.systemtests.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.KafkaClients;
import io.mlog.systemtests.history.QueueHistory;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.jspecify.annotations.Nullable;

/**
 * Writes the records of a {@link QueueJob} at an even rate, so that every fault finds work in
 * progress. It sends a new record for each one that fails, and ends when all are acknowledged.
 */
final class QueueProducer implements Callable<@Nullable Void> {
    private static final long TICK_MS = Scale.of(500, 50);

    private final String addresses;
    private final QueueHistory history;
    private final SchemaJob schemas;
    private final int records;
    private final Duration duration;
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private volatile @Nullable Exception rejection;

    QueueProducer(
            String addresses,
            QueueHistory history,
            SchemaJob schemas,
            int records,
            Duration duration) {
        this.addresses = addresses;
        this.history = history;
        this.schemas = schemas;
        this.records = records;
        this.duration = duration;
    }

    @Override
    public @Nullable Void call() throws InterruptedException {
        KafkaProducer<byte[], byte[]> producer = KafkaClients.producer(addresses, Map.of());
        try {
            long beganNanos = System.nanoTime();
            long sent = 0;
            while (!isDone()) {
                if (rejection != null) {
                    throw new AssertionError("a valid record was rejected", rejection);
                }
                double share = (double) (System.nanoTime() - beganNanos) / duration.toNanos();
                long due = (long) Math.ceil(Math.min(1, share) * records) + failed.get();
                for (; sent < due; sent++) {
                    send(producer, sent);
                }
                TimeUnit.MILLISECONDS.sleep(TICK_MS);
            }
            return null;
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    private void send(KafkaProducer<byte[], byte[]> producer, long number) {
        int partition = (int) (number % QueueJob.PARTITIONS);
        byte[] key = ("key-" + number).getBytes(UTF_8);
        byte[] value = schemas.encode(QueueJob.TOPIC, ("value-" + number).getBytes(UTF_8));
        var _ =
                producer.send(
                        new ProducerRecord<>(QueueJob.TOPIC, partition, key, value),
                        (metadata, e) -> {
                            if (e == null) {
                                history.produced(partition, metadata.offset(), content(key, value));
                                acknowledged.incrementAndGet();
                            } else if (e instanceof InvalidRecordException) {
                                rejection = e;
                            } else {
                                failed.incrementAndGet();
                            }
                        });
    }

    /** Whether all records are acknowledged. Any thread may call this. */
    boolean isDone() {
        return acknowledged.get() >= records;
    }

    /** A key and a value in the form in which the history compares them. */
    static String content(byte @Nullable [] key, byte @Nullable [] value) {
        return text(key) + "=" + text(value == null ? null : SchemaJob.decode(value));
    }

    static String text(byte @Nullable [] bytes) {
        return bytes == null ? "null" : new String(bytes, UTF_8);
    }
}
