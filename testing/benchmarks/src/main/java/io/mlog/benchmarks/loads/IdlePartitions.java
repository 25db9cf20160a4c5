package io.mlog.benchmarks.loads;

import io.mlog.benchmarks.Figure;
import io.mlog.benchmarks.InTurnProducer;
import io.mlog.benchmarks.Trial;
import io.mlog.benchmarks.brokers.Cluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;

/**
 * One partition takes 100 records/s. A consumer reads it first alone, and then together with many
 * idle partitions, which do not exist before.
 */
public record IdlePartitions(int idle) {
    private static final TopicPartition ACTIVE = new TopicPartition("active", 0);
    private static final String IDLE_TOPIC = "idle";
    private static final int PER_SECOND = 100;
    private static final Duration STALL_LIMIT = Duration.ofSeconds(60);

    /** Both cases get the same warm-up, because they are compared with each other. */
    private static final double WARM_UP_SECONDS = 9;

    /** The load is so light that one compilation would distort a shorter measurement. */
    private static final double MEASURED_SECONDS = 15;

    public Map<Figure, Double> measure(Trial trial) throws Exception {
        trial.cluster().createTopic(ACTIVE.topic(), 1);
        double alone = cpuSeconds(trial, 0);
        trial.cluster().createTopic(IDLE_TOPIC, trial.scaled(idle));
        return Figure.cpuGrowth(alone, cpuSeconds(trial, trial.scaled(idle)));
    }

    private static double cpuSeconds(Trial trial, int idle) throws Exception {
        Cluster cluster = trial.cluster();
        List<TopicPartition> assigned = new ArrayList<>(List.of(ACTIVE));
        IntStream.range(0, idle).forEach(i -> assigned.add(new TopicPartition(IDLE_TOPIC, i)));
        try (var producer = cluster.producer("acks=all linger.ms=0");
                var consumer = cluster.consumer()) {
            consumer.assign(assigned);
            consumer.endOffsets(assigned).forEach(consumer::seek);
            // At the measured rate, a broker would take minutes to compile its code.
            Trial.repeat(() -> transfer(producer, consumer, 1), trial.seconds(WARM_UP_SECONDS));
            int records = trial.scaled((int) (PER_SECOND * MEASURED_SECONDS));
            double before = cluster.cpuSeconds();
            transfer(producer, consumer, records);
            return cluster.cpuSeconds() - before;
        }
    }

    private static int transfer(
            KafkaProducer<byte[], byte[]> producer,
            KafkaConsumer<byte[], byte[]> consumer,
            int records)
            throws IOException {
        var writing =
                CompletableFuture.runAsync(() ->
                        new InTurnProducer(records, PER_SECOND)
                                .write(producer, ACTIVE.topic(), 1, new byte[100]));
        for (int read = 0; read < records; ) {
            int polled = consumer.poll(STALL_LIMIT).count();
            if (polled == 0) {
                throw new IOException("the consumer got %d of %d records".formatted(read, records));
            }
            read += polled;
        }
        writing.join();
        return records;
    }
}
