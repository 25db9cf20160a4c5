package io.mlog.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A Java program that writes records and ends with a summary, as Kafka's ProducerPerformance prints
 * it. Each run is a new process, so that no candidate meets a client that is warm already.
 */
record ClientProgram(String classPath, String mainClass, Arguments arguments) {
    private static final long LIMIT_MINUTES = 10;
    private static final Pattern SUMMARY =
            Pattern.compile(
                    "^(\\d+) records sent, ([0-9.]+) records/sec.* ([0-9.]+) ms max latency, ([0-9.]+) ms 50th,.* ([0-9.]+) ms 99th");

    /**
     * What is to be written.
     *
     * @param perSecond how many records a second, or 0 for as fast as it goes
     * @param settings of the producer, as name=value with spaces between them
     */
    record Records(
            String topic, int partitions, long count, int bytes, int perSecond, String settings) {
        Records scaled(double factor) {
            long records = Math.max(1, (long) (count * factor));
            return new Records(topic, partitions, records, bytes, perSecond, settings);
        }
    }

    /** How a program is told what to write. */
    interface Arguments {
        List<String> of(Records records);
    }

    /** Kafka's own {@code ProducerPerformance}. */
    static ClientProgram kafkaTool(Path jars) {
        return new ClientProgram(
                jars + "/*",
                "org.apache.kafka.tools.ProducerPerformance",
                records ->
                        List.of(
                                "--topic=" + records.topic,
                                "--num-records=" + records.count,
                                "--record-size=" + records.bytes,
                                "--throughput=" + (records.perSecond == 0 ? -1 : records.perSecond),
                                "--producer-props"));
    }

    /** Our {@link InTurnProducer}. */
    static ClientProgram inTurn() {
        return new ClientProgram(
                System.getProperty("java.class.path"),
                InTurnProducer.class.getName(),
                records ->
                        List.of(
                                records.topic,
                                String.valueOf(records.partitions),
                                String.valueOf(records.count),
                                String.valueOf(records.bytes),
                                String.valueOf(records.perSecond)));
    }

    /** Writes the records, all of which must be acknowledged; its output goes to a file. */
    ClientResult write(Records records, Map<String, String> connection, Path directory)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-Xmx512m", "-cp", classPath, mainClass));
        command.addAll(arguments.of(records));
        connection.forEach((name, value) -> command.add(name + "=" + value));
        command.addAll(List.of(records.settings.split(" ")));
        Path output = Files.createTempFile(directory, "client", ".log");
        Process process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        if (!process.waitFor(LIMIT_MINUTES, TimeUnit.MINUTES)) {
            process.destroyForcibly().waitFor();
            throw failed(command, "took longer than " + LIMIT_MINUTES + " minutes", output);
        }
        Matcher last = null;
        for (String line : Files.readAllLines(output)) {
            Matcher matcher = SUMMARY.matcher(line);
            last = matcher.find() ? matcher : last;
        }
        if (process.exitValue() != 0
                || last == null
                || Long.parseLong(last.group(1)) != records.count) {
            throw failed(command, "did not write " + records.count + " records", output);
        }
        return new ClientResult(
                Double.parseDouble(last.group(2)),
                Double.parseDouble(last.group(4)),
                Double.parseDouble(last.group(5)),
                Double.parseDouble(last.group(3)));
    }

    private static IOException failed(List<String> command, String how, Path output)
            throws IOException {
        return new IOException(
                String.join(" ", command) + " " + how + ": " + Files.readString(output));
    }
}
