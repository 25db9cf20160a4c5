package io.mlog.systemtests.chaos;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.faults.FaultyCluster;
import io.mlog.systemtests.harness.ClockLibrary;
import io.mlog.systemtests.harness.Folders;
import io.mlog.systemtests.harness.Tools;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Steps one broker's clock far beyond the retention time. If that broker deleted records by its own
 * clock, the checks of the run would report them as lost. One thread.
 */
record ClockFaults(Stage stage, Clusters clusters) {
    /**
     * Always the same broker: the others remember a reading for a while, and two wrong readings
     * would be a majority.
     */
    private static final int NODE = 2;

    /** Longer than any run, and shorter than the step of 30 days. */
    private static final Duration RETENTION = Duration.ofDays(7);

    private static final Duration LIMIT = Duration.ofMinutes(1);

    static boolean isPossible() {
        return Tools.isThere("gcc");
    }

    /** Gives a wrong clock something to delete in every topic. Call it before the first start. */
    static void limitRetention(FaultyCluster cluster) {
        for (int node : cluster.nodes()) {
            cluster.node(node).flag("--retention-ms", Long.toString(RETENTION.toMillis()));
        }
    }

    /** Sets the clocks of all brokers ahead, from their next start on. */
    static void advance(Clusters clusters, Duration total) throws Exception {
        String library = library(clusters);
        for (int node : clusters.main().nodes()) {
            clusters.main()
                    .node(node)
                    .environment("LD_PRELOAD", library)
                    .environment("CLOCK_OFFSET_SECONDS", Long.toString(total.toSeconds()));
        }
    }

    /** Compiles it only once, because running brokers have mapped the file. */
    private static String library(Clusters clusters) throws Exception {
        Path directory = clusters.folder().resolve("clock");
        return Files.exists(directory)
                ? Folders.files(directory).getFirst().toString()
                : ClockLibrary.compileInto(Files.createDirectory(directory));
    }

    /** Configures the broker whose clock steps, before its first start. */
    static void prepare(Clusters clusters) throws Exception {
        if (isPossible()) {
            clusters.main()
                    .node(NODE)
                    .environment("LD_PRELOAD", library(clusters))
                    .environment("FAST_CLOCK", switchFile(clusters).toString());
        }
    }

    void stepAhead(Step step) throws Exception {
        String warning = "The clock of node-%d is 30 d ahead".formatted(NODE);
        long warnings = clusters.logged(warning);
        stage.begin(step, "the clock of node-" + NODE + " is 30 days ahead");
        Path file = Files.createFile(switchFile(clusters));
        try {
            Await.until(
                    LIMIT, "the warning: " + warning, () -> clusters.logged(warning) > warnings);
            // Even the shortest step must include a retention check.
            TimeUnit.MILLISECONDS.sleep(Tiering.RETENTION_CHECK_MS);
            stage.hold(step);
        } finally {
            Files.delete(file);
        }
    }

    private static Path switchFile(Clusters clusters) {
        return clusters.folder().resolve("fast-clock");
    }
}
