package io.mlog.benchmarks.loads;

import io.mlog.benchmarks.Figure;
import io.mlog.benchmarks.Records;
import io.mlog.benchmarks.Trial;
import io.mlog.benchmarks.brokers.Cluster;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;

/** New share groups drain a topic of 8 partitions with records of 100 bytes. */
public record ShareWorkers(int workers) {
    private static final Records QUEUE = new Records("queue", 8, 4_000_000, 100, 0, "acks=all");

    /** Every worker needs records for its first poll, and some must remain for the measurement. */
    private static final int LEAST_RECORDS = 100_000;

    public Map<Figure, Double> measure(Trial trial) throws Exception {
        Cluster broker = trial.cluster();
        int records = Math.max(LEAST_RECORDS, trial.scaled(QUEUE.count()));
        Consume.fill(broker, QUEUE, records);
        Duration measured = trial.measured(Trial.MEASURED_SECONDS);
        Duration warmUp = trial.nextWarmUp(Trial.Traffic.SHARE_GROUPS, measured);
        long endNanos = System.nanoTime() + warmUp.toNanos();
        for (long left = warmUp.toNanos(); left > 0; left = endNanos - System.nanoTime()) {
            newGroup(broker, records).measure(workers, Duration.ofNanos(left));
        }
        return newGroup(broker, records).measure(workers, measured);
    }

    private static ShareDrain newGroup(Cluster broker, int records) {
        return new ShareDrain(broker, QUEUE.topic(), records, "workers-" + UUID.randomUUID());
    }
}
