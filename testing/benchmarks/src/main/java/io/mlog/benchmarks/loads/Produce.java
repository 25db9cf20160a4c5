package io.mlog.benchmarks.loads;

import io.mlog.benchmarks.Figure;
import io.mlog.benchmarks.InTurnProducer;
import io.mlog.benchmarks.Records;
import io.mlog.benchmarks.Trial;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Kafka's producer writes to a new topic.
 *
 * @param pass the records between two flushes of the producer
 */
public record Produce(Records pass) {
    /** Omits the latency at the maximum rate, where it measures the producer's own queue. */
    public Map<Figure, Double> measure(Trial trial) throws Exception {
        int partitions = trial.scaled(pass.partitions());
        int count = trial.scaled(pass.count());
        byte[] value = pass.value();
        trial.cluster().createTopic(pass.topic(), partitions);
        try (var producer = trial.cluster().producer(pass.settings())) {
            Latencies latencies = new Latencies();
            Trial.Pass write =
                    () -> {
                        InTurnProducer writer = new InTurnProducer(count, pass.perSecond());
                        writer.write(producer, pass.topic(), partitions, value);
                        if (pass.perSecond() > 0) {
                            writer.latenciesMicros().forEach(latencies::addMicros);
                        }
                        return count;
                    };
            if (pass.perSecond() > 0) {
                return latencies.measure(trial, write);
            }
            trial.warmUp(write);
            return trial.measure(write);
        }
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
