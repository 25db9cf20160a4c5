package io.mlog.benchmarks.loads;

import io.mlog.benchmarks.Events;
import io.mlog.benchmarks.Figure;
import io.mlog.benchmarks.Trial;
import io.mlog.benchmarks.brokers.Cluster;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Loads on a topic of JSON events, which Kafka's producer writes to the partitions in turn. The
 * timestamp rises by one millisecond with each event.
 *
 * @param count the events in the topic, or those between two flushes of {@link #produce}
 * @param settings the producer's settings as name=value, separated by spaces
 */
public record EventLog(String topic, int partitions, int count, String settings) {
    private static final int EVENT_BYTES = 220;
    private static final Duration STALL_LIMIT = Duration.ofSeconds(30);

    /** Writes at the maximum rate. */
    public Map<Figure, Double> produce(Trial trial) throws Exception {
        trial.cluster().createTopic(topic, partitions);
        Events events = new Events(EVENT_BYTES);
        try (var producer = trial.cluster().producer(settings)) {
            Trial.Pass pass = () -> write(producer, events, trial.scaled(count));
            trial.warmUp(pass);
            return trial.measure(pass);
        }
    }

    /** Seeks to a random offset of the first partition, and fetches 20 KB. */
    public Map<Figure, Double> seek(Trial trial) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        int end = Math.ceilDiv(trial.scaled(count), partitions);
        SplittableRandom random = new SplittableRandom();
        long oldAtNanos = fill(trial);
        // While fetched records remain in its buffer, the consumer does not fetch ahead.
        var consumer =
                trial.cluster().consumer("max.partition.fetch.bytes=20000", "max.poll.records=1");
        try {
            consumer.assign(List.of(partition));
            return lookUp(
                    trial,
                    Trial.Traffic.SEEKS,
                    oldAtNanos,
                    () -> {
                        long offset = random.nextInt(Math.max(1, end - 1));
                        consumer.seek(partition, offset);
                        var records = consumer.poll(STALL_LIMIT).records(partition);
                        if (records.isEmpty() || records.getFirst().offset() != offset) {
                            throw new IOException("the fetch did not return offset " + offset);
                        }
                        return 1;
                    });
        } finally {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    /** Looks up the offsets of all partitions for a random time. */
    public Map<Figure, Double> offsetsForTimes(Trial trial) throws Exception {
        int span = Math.max(1, trial.scaled(count) - partitions);
        SplittableRandom random = new SplittableRandom();
        long oldAtNanos = fill(trial);
        try (var consumer = trial.cluster().consumer()) {
            long firstMs =
                    consumer.offsetsForTimes(at(0)).values().stream()
                            .mapToLong(found -> found.timestamp())
                            .min()
                            .orElseThrow();
            return lookUp(
                    trial,
                    Trial.Traffic.TIMES,
                    oldAtNanos,
                    () -> {
                        long timeMs = firstMs + random.nextInt(span);
                        for (var found : consumer.offsetsForTimes(at(timeMs)).values()) {
                            if (found == null
                                    || Math.floorDiv(found.timestamp() - timeMs, partitions) != 0) {
                                throw new IOException("found " + found + " for time " + timeMs);
                            }
                        }
                        return 1;
                    });
        }
    }

    private Map<TopicPartition, Long> at(long timeMs) {
        Map<TopicPartition, Long> times = new HashMap<>();
        for (int partition = 0; partition < partitions; partition++) {
            times.put(new TopicPartition(topic, partition), timeMs);
        }
        return times;
    }

    private static Map<Figure, Double> lookUp(
            Trial trial, Trial.Traffic traffic, long oldAtNanos, Trial.Pass request)
            throws Exception {
        trial.warmUp(traffic, request);
        Trial.repeat(request, Duration.ofNanos(oldAtNanos - System.nanoTime()));
        return Figure.ofRequests(trial.measure(request));
    }

    /** Writes the topic unless it exists. Returns the time from which mlog verifies its batches. */
    private long fill(Trial trial) throws Exception {
        Cluster cluster = trial.cluster();
        if (cluster.hasTopic(topic)) {
            return System.nanoTime();
        }
        cluster.createTopic(topic, partitions);
        try (var producer = cluster.producer(settings + " linger.ms=10000")) {
            write(producer, new Events(EVENT_BYTES), trial.scaled(count));
        }
        cluster.flushDisk();
        return System.nanoTime() + trial.seconds((double) Consume.PAUSE.toSeconds()).toNanos();
    }

    private long write(KafkaProducer<byte[], byte[]> producer, Events events, int records)
            throws IOException {
        AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
        Callback check = (_, error) -> failure.compareAndSet(null, error);
        long firstMs = System.currentTimeMillis() - records;
        for (int i = 0; i < records; i++) {
            producer.send(
                    new ProducerRecord<>(topic, i % partitions, firstMs + i, null, events.get(i)),
                    check);
        }
        producer.flush();
        if (failure.get() != null) {
            throw new IOException("a record was not acknowledged", failure.get());
        }
        return records;
    }
}
