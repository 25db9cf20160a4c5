package io.mlog.benchmarks.links;

import io.mlog.benchmarks.brokers.Cluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ObjDoubleConsumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Writes 1 KB records to all partitions of a linked topic in turn, and then cuts over under that
 * load.
 *
 * <p>The lag lasts from the source's append to the arrival at a consumer of the target. The pause
 * lasts from the source's last acknowledgement until the target has acknowledged a write to every
 * partition.
 */
record SteadyLoad(int partitions, int perSecond, int seconds) {
    private static final String TOPIC = "steady";
    private static final long WARM_UP_MS = 20_000;

    /** The load, which ends when the source's fence rejects a record. */
    private static final class Writes implements Callback {
        final AtomicLong acknowledged = new AtomicLong();
        volatile long lastNanos;
        volatile boolean ended;

        @Override
        public void onCompletion(RecordMetadata metadata, @Nullable Exception failure) {
            if (failure == null) {
                acknowledged.incrementAndGet();
                lastNanos = System.nanoTime();
            } else {
                ended = true;
            }
        }
    }

    void run(Cluster source, Target target, ObjDoubleConsumer<String> results) throws Exception {
        source.createTopic(TOPIC, partitions, Map.of("message.timestamp.type", "LogAppendTime"));
        target.link("create", "old", "--from", source.addresses()).get();
        Cluster copy = target.cluster();
        copy.awaitInSync(TOPIC);
        List<TopicPartition> all =
                IntStream.range(0, partitions)
                        .mapToObj(index -> new TopicPartition(TOPIC, index))
                        .toList();
        Writes writes = new Writes();
        Thread load = Thread.ofPlatform().daemon().start(() -> write(source, writes));
        try (KafkaConsumer<byte[], byte[]> consumer = copy.consumer();
                KafkaProducer<byte[], byte[]> moved = copy.producer("retry.backoff.max.ms=100")) {
            consumer.assign(all);
            consumer.seekToBeginning(all);
            lagsMs(consumer, WARM_UP_MS);
            double cpuBefore = copy.cpuSeconds();
            long[] lags = lagsMs(consumer, seconds * 1000L);
            results.accept("Steady copy: records/s", (double) lags.length / seconds);
            results.accept(
                    "Steady copy: target CPU, percent of a core",
                    (copy.cpuSeconds() - cpuBefore) * 100 / seconds);
            results.accept("Lag: median, ms", (double) lags[lags.length / 2]);
            results.accept("Lag: 99th percentile, ms", (double) lags[(int) (lags.length * 0.99)]);
            results.accept("Lag: maximum, ms", (double) lags[lags.length - 1]);

            Future<?> cutover = target.link("cutover", "old", "--yes");
            moved.send(record(0)).get();
            for (Future<?> sent :
                    IntStream.range(1, partitions)
                            .mapToObj(index -> moved.send(record(index)))
                            .toList()) {
                sent.get();
            }
            results.accept(
                    "Cutover: pause of writes, s", (System.nanoTime() - writes.lastNanos) / 1e9);
            cutover.get();
            load.join();
            long copied =
                    consumer.endOffsets(all).values().stream().mapToLong(Long::longValue).sum()
                            - partitions;
            if (copied != writes.acknowledged.get()) {
                throw new IllegalStateException(
                        "%s records were acknowledged, but %d were copied"
                                .formatted(writes.acknowledged, copied));
            }
        } finally {
            writes.ended = true;
        }
    }

    private void write(Cluster source, Writes writes) {
        try (KafkaProducer<byte[], byte[]> producer =
                source.producer("linger.ms=10 enable.idempotence=false")) {
            long beganNanos = System.nanoTime();
            for (long sent = 0; !writes.ended; sent++) {
                LockSupport.parkNanos(
                        beganNanos + sent * 1_000_000_000 / perSecond - System.nanoTime());
                var _ = producer.send(record((int) (sent % partitions)), writes);
            }
        }
    }

    /** Consumes for that time, and returns the sorted lags. */
    private static long[] lagsMs(KafkaConsumer<byte[], byte[]> consumer, long durationMs) {
        LongStream.Builder lags = LongStream.builder();
        for (long endMs = System.currentTimeMillis() + durationMs;
                System.currentTimeMillis() < endMs; ) {
            consumer.poll(Duration.ofMillis(100))
                    .forEach(record -> lags.add(System.currentTimeMillis() - record.timestamp()));
        }
        return lags.build().sorted().toArray();
    }

    private static ProducerRecord<byte[], byte[]> record(int partition) {
        return new ProducerRecord<>(TOPIC, partition, null, new byte[1024]);
    }
}
