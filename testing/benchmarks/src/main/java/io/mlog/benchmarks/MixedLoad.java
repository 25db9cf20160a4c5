package io.mlog.benchmarks;

import io.mlog.benchmarks.brokers.Cluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A producer and a consumer group at the same time, run by {@code mlog bench}. The brokers' CPU
 * time counts only during its measurement, not during its warm-up.
 *
 * @param launcher {@code bin/mlog} of this checkout, whichever broker is measured
 * @param perSecond records per second
 * @param seconds length of the measurement
 */
record MixedLoad(
        Path launcher,
        String topic,
        int partitions,
        int perSecond,
        int bytes,
        double warmUpSeconds,
        double seconds) {
    private static final String ACKNOWLEDGEMENTS = "\"acknowledgementLatency\"";

    Measurement measure(Cluster cluster) throws IOException, InterruptedException {
        cluster.createTopic(topic, partitions);
        Path errors = Files.createTempFile(cluster.directory(), "bench", ".log");
        Process bench = new ProcessBuilder(command(cluster)).redirectError(errors.toFile()).start();
        double cpuSeconds = 0;
        String result = "";
        try (BufferedReader lines = bench.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.equals(phase("measure"))) {
                    cpuSeconds -= cluster.cpuSeconds();
                } else if (line.equals(phase("drain"))) {
                    cpuSeconds += cluster.cpuSeconds();
                }
                result = line;
            }
            if (bench.waitFor() != 0) {
                throw new IOException("mlog bench failed: " + result + Files.readString(errors));
            }
        } finally {
            bench.destroyForcibly();
        }
        String latency = result.substring(result.indexOf(ACKNOWLEDGEMENTS));
        return new Measurement(
                cpuSeconds,
                number(result, "recordsPerSecond"),
                number(latency, "p50Ms"),
                number(latency, "p99Ms"));
    }

    private List<String> command(Cluster cluster) throws IOException {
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
                "--warmup=" + duration(warmUpSeconds),
                "--duration=" + duration(seconds),
                "--timeout=120s",
                "--output=json");
    }

    private static String duration(double seconds) {
        return Math.max(1, Math.round(seconds * 1000)) + "ms";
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
