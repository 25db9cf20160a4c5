package io.mlog.benchmarks.keys;

import io.mlog.benchmarks.brokers.Cluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/** A topic with one partition, in which key number N has its first record at offset N. */
final class KeyedTopic {
    static final String KEY_PREFIX = "account-";
    static final String VALUE = "v".repeat(100);

    private static final Duration IDLE_SAMPLE = Duration.ofMillis(400);

    /** One tick of the kernel's accounting. */
    private static final double IDLE_CPU_SECONDS = 0.011;

    private static final Map<String, String> INDEXED =
            Map.of("key.partitioner", "murmur2", "key.index", "true", "key.conditions", "true");

    private final Cluster broker;
    private final String name;
    private final int keys;
    private int parts;
    private int written;

    private KeyedTopic(Cluster broker, String name, int keys) {
        this.broker = broker;
        this.name = name;
        this.keys = keys;
    }

    static KeyedTopic create(Cluster broker, String name, int keys, boolean indexed)
            throws InterruptedException {
        broker.createTopic(name, 1, indexed ? INDEXED : Map.of());
        return new KeyedTopic(broker, name, keys);
    }

    static byte[] key(int number) {
        return (KEY_PREFIX + number).getBytes(StandardCharsets.US_ASCII);
    }

    String name() {
        return name;
    }

    int keys() {
        return keys;
    }

    /**
     * Writes the next of {@code allParts} equal parts with a default producer. Returns the broker's
     * CPU time for each record in µs, with the background work that follows the writes.
     */
    double fill(int allParts) throws IOException, InterruptedException {
        int from = written;
        int to = (int) ((long) keys * ++parts / allParts);
        byte[] value = VALUE.getBytes(StandardCharsets.US_ASCII);
        AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
        Callback sent =
                (_, e) -> {
                    if (e != null) {
                        failure.set(e);
                    }
                };
        double before = broker.cpuSeconds();
        try (KafkaProducer<byte[], byte[]> producer =
                broker.producer("enable.metrics.push=false")) {
            for (; written < to; written++) {
                var _ = producer.send(new ProducerRecord<>(name, key(written), value), sent);
            }
        }
        if (failure.get() != null) {
            throw new IOException("a record for %s was not stored".formatted(name), failure.get());
        }
        double[] cpuSeconds = {before};
        broker.await(
                "the broker is idle",
                IDLE_SAMPLE,
                () -> {
                    double last = cpuSeconds[0];
                    cpuSeconds[0] = broker.cpuSeconds();
                    return cpuSeconds[0] - last < IDLE_CPU_SECONDS;
                });
        return (cpuSeconds[0] - before) * 1e6 / (to - from);
    }
}
