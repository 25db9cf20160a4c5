package io.mlog.systemtests.transcripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.KafkaClients;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.DynamicTest;

/** Plays the scenarios of some files concurrently on one broker, because they mostly wait. */
final class Transcripts implements AutoCloseable {
    private static final Path SCRIPTS =
            Checkout.root().resolve("testing/system-tests/src/test/resources/transcripts");
    private static final int CONCURRENT_SCENARIOS = 40;

    private final Admin admin;
    private final ExecutorService threads = Executors.newFixedThreadPool(CONCURRENT_SCENARIOS);
    private final Map<Path, List<Playing>> byFile = new LinkedHashMap<>();

    private record Playing(Scenario script, Future<Scenario> played) {}

    /**
     * Starts the scenarios in these subdirectories, or the files that {@code mlog.transcripts.only}
     * matches.
     */
    Transcripts(int port, String... directories) throws Exception {
        admin = KafkaClients.admin("127.0.0.1:" + port);
        // Kafka creates its offsets topic on the first request for a coordinator.
        admin.listConsumerGroupOffsets("any").all().get();
        for (Path file : files(directories)) {
            byFile.put(
                    file,
                    Scenario.read(file).stream()
                            .map(script ->
                                    new Playing(
                                            script,
                                            threads.submit(
                                                    () -> ScenarioRun.play(script, port, admin))))
                            .toList());
        }
    }

    private static List<Path> files(String... directories) throws IOException {
        Pattern only = Pattern.compile(System.getProperty("mlog.transcripts.only", ""));
        List<Path> files = new ArrayList<>();
        for (String directory : directories) {
            try (Stream<Path> listed = Files.list(SCRIPTS.resolve(directory))) {
                listed.filter(file -> only.matcher(SCRIPTS.relativize(file).toString()).find())
                        .sorted()
                        .forEach(files::add);
            }
        }
        assertThat(files).isNotEmpty();
        return files;
    }

    /** A test for each scenario, which compares the results with those in its file. */
    Stream<DynamicTest> tests() {
        return byFile.values().stream()
                .flatMap(List::stream)
                .map(each ->
                        DynamicTest.dynamicTest(
                                each.script().title(),
                                () -> compare(each.script(), each.played().get())));
    }

    private static void compare(Scenario script, Scenario played) {
        StringBuilder differences = new StringBuilder();
        for (int step = 0; step < script.steps().size(); step++) {
            Scenario.Step expected = script.steps().get(step);
            Scenario.Step actual = played.steps().get(step);
            if (!expected.equals(actual)) {
                differences.append("step %d%n- %s+ %s".formatted(step + 1, expected, actual));
            }
        }
        if (!differences.isEmpty()) {
            throw new AssertionError(
                    "the results (+) differ from the transcript (-) of '%s':%n%s"
                            .formatted(script.title(), differences));
        }
    }

    /** Replaces the results in the files with those of this run. */
    void write() throws Exception {
        for (var file : byFile.entrySet()) {
            List<Scenario> played = new ArrayList<>();
            for (Playing each : file.getValue()) {
                played.add(each.played().get());
            }
            Scenario.write(file.getKey(), played);
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        admin.close(Duration.ZERO);
        threads.close();
    }
}
