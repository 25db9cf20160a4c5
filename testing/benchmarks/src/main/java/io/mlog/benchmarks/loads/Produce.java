package io.mlog.benchmarks.loads;

import io.mlog.benchmarks.Figure;
import io.mlog.benchmarks.InTurnProducer;
import io.mlog.benchmarks.Records;
import io.mlog.benchmarks.Trial;
import io.mlog.benchmarks.brokers.Cluster;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Kafka's producer writes to a new topic.
 *
 * @param pass the records between two flushes of the producer
 */
public record Produce(Records pass) {
    /** Writes at the maximum rate, where the latency would only measure the producer's queue. */
    public Map<Figure, Double> measure(Trial trial) throws Exception {
        int partitions = trial.scaled(pass.partitions());
        int count = trial.scaled(pass.count());
        byte[] value = pass.value();
        trial.cluster().createTopic(pass.topic(), partitions);
        try (var producer = trial.cluster().producer(pass.settings())) {
            Trial.Pass write =
                    () -> {
                        new InTurnProducer(count, 0)
                                .write(producer, pass.topic(), partitions, value);
                        return count;
                    };
            trial.warmUp(write);
            return trial.measure(write);
        }
    }

    /** Measures without a flush, so that a stall counts for every record that it delays. */
    public Map<Figure, Double> atFixedRate(Trial trial) throws Exception {
        Cluster cluster = trial.cluster();
        cluster.createTopic(pass.topic(), pass.partitions());
        try (var producer = cluster.producer(pass.settings());
                var probe = new DiskProbe(cluster)) {
            Duration measured = trial.measured(Trial.FIXED_RATE_SECONDS);
            write(producer, trial.nextWarmUp(Trial.Traffic.RECORDS, measured.dividedBy(2)));
            probe.start();
            double cpuBefore = cluster.cpuSeconds();
            int[] sorted = write(producer, measured).latenciesMicros().sorted().toArray();
            return probe.addedTo(
                    Map.of(
                            Figure.CPU_PER_RECORD,
                            (cluster.cpuSeconds() - cpuBefore) * 1e6 / sorted.length,
                            Figure.P50,
                            InTurnProducer.percentileMs(sorted, 50),
                            Figure.P99,
                            InTurnProducer.percentileMs(sorted, 99),
                            Figure.P999,
                            InTurnProducer.percentileMs(sorted, 99.9)));
        }
    }

    private InTurnProducer write(KafkaProducer<byte[], byte[]> producer, Duration time) {
        int count = (int) (time.toMillis() * pass.perSecond() / 1000);
        InTurnProducer writer = new InTurnProducer(count, pass.perSecond());
        writer.write(producer, pass.topic(), pass.partitions(), pass.value());
        return writer;
    }

    /** Each pass is a transaction, whose latency lasts from its begin to its commit. */
    public Map<Figure, Double> inTransactions(Trial trial) throws Exception {
        trial.cluster().createTopic(pass.topic(), 1);
        byte[] value = pass.value();
        try (var producer =
                trial.cluster().producer(pass.settings() + " transactional.id=benchmark")) {
            producer.initTransactions();
            Latencies latencies = new Latencies();
            return latencies.measure(
                    trial,
                    () -> {
                        long beganNanos = System.nanoTime();
                        producer.beginTransaction();
                        for (int i = 0; i < pass.count(); i++) {
                            producer.send(new ProducerRecord<>(pass.topic(), value));
                        }
                        producer.commitTransaction();
                        latencies.addSince(beganNanos);
                        return pass.count();
                    });
        }
    }
}
