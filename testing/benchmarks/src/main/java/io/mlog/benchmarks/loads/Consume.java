package io.mlog.benchmarks.loads;

import io.mlog.benchmarks.Figure;
import io.mlog.benchmarks.InTurnProducer;
import io.mlog.benchmarks.Records;
import io.mlog.benchmarks.Trial;
import io.mlog.benchmarks.brokers.Cluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.common.TopicPartition;

/** Kafka's consumer reads one partition from its start, again and again, without a group. */
public record Consume(Records records) {
    private static final Duration STALL_LIMIT = Duration.ofSeconds(30);

    /** Longer than mlog trusts the bytes that it has written or verified. */
    static final Duration PAUSE = Duration.ofSeconds(11);

    private static final int PASSES = 2;

    public Map<Figure, Double> measure(Trial trial) throws Exception {
        int count = trial.scaled(records.count());
        fill(trial.cluster(), records, count);
        Trial.Pass read =
                () -> {
                    read(trial.cluster(), new TopicPartition(records.topic(), 0), count);
                    return count;
                };
        trial.warmUp(read);
        return trial.measure(read);
    }

    /** Pauses before each pass, so that mlog verifies every batch. The pauses are not measured. */
    public Map<Figure, Double> afterPauses(Trial trial) throws Exception {
        Cluster cluster = trial.cluster();
        TopicPartition partition = new TopicPartition(records.topic(), 0);
        int count = trial.scaled(records.count());
        fill(cluster, records, count);
        trial.warmUp(() -> {
            read(cluster, partition, count);
            return count;
        });
        double seconds = 0;
        double cpuSeconds = 0;
        for (int pass = 0; pass < PASSES; pass++) {
            Thread.sleep(trial.seconds((double) PAUSE.toSeconds()));
            double cpuBefore = cluster.cpuSeconds();
            seconds += read(cluster, partition, count);
            cpuSeconds += cluster.cpuSeconds() - cpuBefore;
        }
        return Trial.cost((long) PASSES * count, seconds, cpuSeconds);
    }

    /**
     * Creates the topic unless it exists. Sends only full batches, so that all brokers store the
     * same batches.
     */
    static void fill(Cluster cluster, Records records, int count)
            throws IOException, InterruptedException {
        if (cluster.hasTopic(records.topic())) {
            return;
        }
        cluster.createTopic(records.topic(), records.partitions());
        try (var producer = cluster.producer(records.settings() + " linger.ms=10000")) {
            new InTurnProducer(count, 0)
                    .write(producer, records.topic(), records.partitions(), records.value());
        }
        cluster.flushDisk();
    }

    /**
     * Reads the first records with a new consumer that has default settings; returns the seconds.
     */
    public static double read(Cluster cluster, TopicPartition partition, int count)
            throws IOException {
        var consumer = cluster.consumer();
        try {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            consumer.partitionsFor(partition.topic()); // connects before the clock runs
            long beganNanos = System.nanoTime();
            for (long next = 0; next < count; ) {
                int polled = consumer.poll(STALL_LIMIT).count();
                next += polled;
                if (polled == 0 || consumer.position(partition) != next) {
                    throw new IOException(
                            "the consumer stalled or skipped records before offset " + next);
                }
            }
            return Trial.secondsSince(beganNanos);
        } finally {
            // A normal close would wait for the fetch that is pending at the end of the log.
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }
}
