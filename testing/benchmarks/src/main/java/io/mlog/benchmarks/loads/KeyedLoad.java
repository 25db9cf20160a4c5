package io.mlog.benchmarks.loads;

import io.mlog.benchmarks.Figure;
import io.mlog.benchmarks.Trial;
import io.mlog.benchmarks.brokers.Cluster;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/**
 * Kafka's producer, with its defaults, writes records with random keys at the maximum rate. It is
 * never flushed, because the size of its batches depends on whether its buffer is full.
 */
public record KeyedLoad(int partitions) {
    public static final double WARM_UP_SECONDS = 40;
    public static final double MEASURED_SECONDS = 20;

    private static final String TOPIC = "keyed";
    private static final int VALUE_BYTES = 200;
    private static final int RECORDS_PER_PASS = 100;

    /** Counts the records that are acknowledged during the measurement. */
    public Map<Figure, Double> measure(Trial trial) throws Exception {
        Cluster cluster = trial.cluster();
        cluster.createTopic(TOPIC, trial.scaled(partitions));
        AtomicLong acknowledged = new AtomicLong();
        AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
        Callback count =
                (_, error) -> {
                    if (error == null) {
                        acknowledged.incrementAndGet();
                    } else {
                        failure.compareAndSet(null, error);
                    }
                };
        var producer = cluster.producer("acks=all");
        try {
            Trial.Pass pass = pass(producer, count);
            Trial.repeat(
                    pass,
                    trial.isFirst(TOPIC)
                            ? trial.firstWarmUp(WARM_UP_SECONDS)
                            : trial.measured(MEASURED_SECONDS));
            double cpuBefore = cluster.cpuSeconds();
            long beganNanos = System.nanoTime();
            acknowledged.set(0);
            Trial.repeat(pass, trial.measured(MEASURED_SECONDS));
            if (failure.get() != null) {
                throw new IllegalStateException("a record was not acknowledged", failure.get());
            }
            return Trial.cost(
                    acknowledged.get(),
                    Trial.secondsSince(beganNanos),
                    cluster.cpuSeconds() - cpuBefore);
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    private static Trial.Pass pass(KafkaProducer<byte[], byte[]> producer, Callback callback) {
        SplittableRandom random = new SplittableRandom(1);
        byte[] value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        return () -> {
            for (int i = 0; i < RECORDS_PER_PASS; i++) {
                byte[] key = ByteBuffer.allocate(Long.BYTES).putLong(random.nextLong()).array();
                producer.send(new ProducerRecord<>(TOPIC, key, value), callback);
            }
            return RECORDS_PER_PASS;
        };
    }
}
