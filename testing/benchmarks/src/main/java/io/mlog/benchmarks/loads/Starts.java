package io.mlog.benchmarks.loads;

import io.mlog.benchmarks.Figure;
import io.mlog.benchmarks.Trial;
import io.mlog.benchmarks.brokers.Cluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** The cost of starting a broker or a cluster on empty directories. */
public final class Starts {
    private static final double IDLE_SECONDS = 10;
    private static final int FURTHER_BROKERS = 9;

    /** A warning about the start may appear after the last broker has joined. */
    private static final double LATE_WARNING_SECONDS = 3;

    private Starts() {}

    /** Must be the trial's first row. */
    public static Map<Figure, Double> oneBroker(Trial trial)
            throws IOException, InterruptedException {
        Cluster broker = trial.cluster();
        double cpuSeconds = broker.startCpuSeconds();
        Thread.sleep(trial.seconds(IDLE_SECONDS));
        return Map.of(
                Figure.START_SECONDS,
                broker.startSeconds(),
                Figure.START_CPU,
                cpuSeconds,
                Figure.MEMORY,
                (double) broker.rssMiB());
    }

    /** Stops the trial's cluster, and compares its formation with that of a larger cluster. */
    public static Map<Figure, Double> largerCluster(Trial trial)
            throws IOException, InterruptedException {
        Cluster small = trial.cluster();
        long warnings = small.warnings();
        small.close();
        int size = small.nodes().size() + trial.scaled(FURTHER_BROKERS);
        Path directory = Files.createDirectory(small.directory().resolve("larger"));
        try (Cluster large = new Cluster(small.candidate(), size, directory)) {
            Thread.sleep(trial.seconds(LATE_WARNING_SECONDS));
            return Map.of(
                    Figure.SMALL_SECONDS,
                    small.formationSeconds(),
                    Figure.LARGE_SECONDS,
                    large.formationSeconds(),
                    Figure.GROWTH,
                    large.formationSeconds() / small.formationSeconds(),
                    Figure.WARNINGS,
                    (double) (warnings + large.warnings()));
        }
    }
}
