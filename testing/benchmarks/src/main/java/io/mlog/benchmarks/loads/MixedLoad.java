package io.mlog.benchmarks.loads;

import io.mlog.benchmarks.Figure;
import io.mlog.benchmarks.Trial;
import io.mlog.benchmarks.brokers.Cluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A producer and a consumer group at the same time, run by {@code mlog bench}. The brokers' CPU
 * time counts only during its measurement, not during its warm-up.
 *
 * @param launcher {@code bin/mlog} of this checkout, whichever broker is measured
 * @param perSecond records per second
 * @param seconds the length of the measurement
 */
public record MixedLoad(Path launcher, int partitions, int perSecond, int bytes, double seconds) {
    /** Contains three of mlog's journal checkpoints with 1,000 partitions. */
    public static final double MANY_PARTITIONS_SECONDS = 35;

    private static final String ACKNOWLEDGEMENTS = "\"acknowledgementLatency\"";

    public MixedLoad(Path launcher, int partitions, int perSecond, int bytes) {
        this(launcher, partitions, perSecond, bytes, Trial.FIXED_RATE_SECONDS);
    }

    public Map<Figure, Double> measure(Trial trial) throws Exception {
        try (DiskProbe probe = new DiskProbe(trial.cluster())) {
            return probe.addedTo(run(trial, probe));
        }
    }

    private Map<Figure, Double> run(Trial trial, DiskProbe probe)
            throws IOException, InterruptedException {
        Cluster cluster = trial.cluster();
        String topic = "mixed-" + partitions;
        cluster.createTopic(topic, trial.scaled(partitions));
        Duration measured = trial.measured(seconds);
        Duration warmUp = trial.nextWarmUp(Trial.Traffic.GROUPS, measured.dividedBy(2));
        Path errors = Files.createTempFile(cluster.directory(), "bench", ".log");
        Process bench =
                new ProcessBuilder(command(cluster, topic, warmUp, measured))
                        .redirectError(errors.toFile())
                        .start();
        double cpuSeconds = 0;
        String result = "";
        try (BufferedReader lines = bench.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.equals(phase("measure"))) {
                    probe.start();
                    cpuSeconds -= cluster.cpuSeconds();
                } else if (line.equals(phase("drain"))) {
                    cpuSeconds += cluster.cpuSeconds();
                    probe.stop();
                }
                result = line;
            }
            if (bench.waitFor() != 0) {
                throw new IOException("mlog bench failed: " + result + Files.readString(errors));
            }
        } finally {
            bench.destroyForcibly();
        }
        if (cpuSeconds < 0) {
            throw new IOException("mlog bench did not report the end of its measurement");
        }
        String latency = result.substring(result.indexOf(ACKNOWLEDGEMENTS));
        double records = number(result, "recordsPerSecond") * measured.toMillis() / 1000;
        return Map.of(
                Figure.CPU_PER_RECORD,
                cpuSeconds * 1e6 / records,
                Figure.P50,
                number(latency, "p50Ms"),
                Figure.P99,
                number(latency, "p99Ms"),
                Figure.P999,
                number(latency, "p999Ms"));
    }

    private List<String> command(Cluster cluster, String topic, Duration warmUp, Duration measured)
            throws IOException {
        Properties connection = new Properties();
        connection.putAll(cluster.loadSettings());
        Path file = Files.createTempFile(cluster.directory(), "bench", ".properties");
        try (Writer out = Files.newBufferedWriter(file)) {
            connection.store(out, null);
        }
        return List.of(
                launcher.toString(),
                "bench",
                topic,
                "--bootstrap-server=" + cluster.addresses(),
                "--command-config=" + file,
                "--rate=" + perSecond,
                "--size=" + bytes,
                "--warmup=" + warmUp.toMillis() + "ms",
                "--duration=" + measured.toMillis() + "ms",
                "--timeout=120s",
                "--output=json");
    }

    private static String phase(String name) {
        return "{\"type\":\"phase\",\"phase\":\"" + name + "\"}";
    }

    /** The first number of this name. */
    private static double number(String json, String name) throws IOException {
        Matcher field = Pattern.compile('"' + name + "\":([0-9.E]+)").matcher(json);
        if (!field.find()) {
            throw new IOException("the result has no " + name + ": " + json);
        }
        return Double.parseDouble(field.group(1));
    }
}
