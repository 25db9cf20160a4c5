package io.mlog.benchmarks.failover;

import io.mlog.benchmarks.Figure;
import io.mlog.benchmarks.InTurnProducer;
import io.mlog.benchmarks.Trial;
import io.mlog.benchmarks.brokers.Cluster;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Creates a large replicated topic, and then stops, kills and restarts a broker that is not the
 * controller. Meanwhile, a small topic takes 100 records/s, whose longest waits are measured.
 */
public record LargeChanges(int partitions) {
    private static final String LARGE = "large";
    private static final String OTHER = "other";
    private static final int OTHER_PARTITIONS = 6;
    private static final int PER_SECOND = 100;

    /** The brokers may still work on a change after it has become visible. */
    private static final double AFTERMATH_SECONDS = 2;

    private static final double SETTLING_SECONDS = 15;
    private static final double IDLE_SECONDS = 10;

    /** Measures only the creation. */
    public Map<Figure, Double> creation(Trial trial) throws Exception {
        trial.cluster().createTopic(OTHER, OTHER_PARTITIONS);
        try (Load load = new Load(trial.cluster(), OTHER, OTHER_PARTITIONS, PER_SECOND)) {
            return creation(trial, load);
        }
    }

    private Map<Figure, Double> creation(Trial trial, Load load) throws InterruptedException {
        longestWaitMs(trial, load); // discards the producer's start
        double seconds = create(trial.cluster(), trial.scaled(partitions));
        trial.cluster().awaitInSync(LARGE);
        return Map.of(
                Figure.CREATION, seconds, Figure.WAIT_IN_CREATION, longestWaitMs(trial, load));
    }

    public Map<Figure, Double> measure(Trial trial) throws Exception {
        Cluster cluster = trial.cluster();
        Map<Figure, Double> figures = new EnumMap<>(Figure.class);
        cluster.createTopic(OTHER, OTHER_PARTITIONS);
        Leaders leaders = new Leaders(cluster, OTHER);
        try (Load load = new Load(cluster, OTHER, OTHER_PARTITIONS, PER_SECOND)) {
            figures.putAll(creation(trial, load));
            for (Figure outage : List.of(Figure.WAIT_IN_STOP, Figure.WAIT_IN_KILL)) {
                int victim = leaders.notController();
                if (outage == Figure.WAIT_IN_STOP) {
                    cluster.stop(victim);
                } else {
                    cluster.kill(victim);
                }
                figures.put(outage, longestWaitMs(trial, load));
                cluster.startAgain(victim, LARGE);
                new Leaders(cluster, LARGE).restorePreferred();
                leaders.restorePreferred();
                figures.merge(Figure.WAIT_IN_REJOIN, longestWaitMs(trial, load), Math::max);
            }
        }
        Thread.sleep(trial.seconds(SETTLING_SECONDS));
        double cpuBefore = cluster.cpuSeconds();
        long beganNanos = System.nanoTime();
        Thread.sleep(trial.seconds(IDLE_SECONDS));
        figures.put(
                Figure.IDLE_CPU,
                100 * (cluster.cpuSeconds() - cpuBefore) / Trial.secondsSince(beganNanos));
        return figures;
    }

    /** Returns the seconds from the request until every partition has acknowledged a record. */
    private static double create(Cluster cluster, int partitions) throws InterruptedException {
        // With small batches, the producer's buffer has room for all partitions.
        try (var producer = cluster.producer("acks=all enable.idempotence=false batch.size=256")) {
            long beganNanos = System.nanoTime();
            cluster.requestTopic(LARGE, partitions, Map.of());
            new InTurnProducer(partitions, 0).write(producer, LARGE, partitions, new byte[100]);
            return Trial.secondsSince(beganNanos);
        }
    }

    private static double longestWaitMs(Trial trial, Load load) throws InterruptedException {
        load.awaitProgress();
        Thread.sleep(trial.seconds(AFTERMATH_SECONDS));
        return load.takeLongestWaitMs();
    }
}
