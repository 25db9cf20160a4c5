package io.mlog.systemtests.readme;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.mlog.fixtures.Await;
import io.mlog.scale.ReleasedInterface;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * Runs the commands of {@code json-output.txt}, and checks that they print the fields that follow
 * them. That file describes its format.
 *
 * @param variables the text that replaces each variable in a command
 */
record JsonTranscript(Map<String, String> variables) {
    private static final ReleasedInterface RELEASED = new ReleasedInterface("json-output.txt");
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final Duration LIMIT = Duration.ofMinutes(2);

    /** Runs a section, and adds each of its commands to {@code mlog}. */
    void run(String section, Launch mlog) throws IOException, InterruptedException {
        String[] rest = RELEASED.text().split("\n\\[" + section + "]\n", 2);
        assertThat(rest).as("the section " + section).hasSize(2);
        for (String step : rest[1].split("\n\\[", 2)[0].split("\n(?=[$~] )", -1)) {
            List<String> lines = step.lines().toList();
            Launch command = mlog.with(arguments(lines.getFirst())).with("--output", "json");
            List<String> samples = lines.stream().filter(line -> line.startsWith("{")).toList();
            if (step.startsWith("~")) {
                awaitFields(command, samples);
            } else {
                RELEASED.assertNoBreaks(problem(command, samples).stream().toList());
            }
        }
    }

    private static void awaitFields(Launch command, List<String> samples) {
        var last = new AtomicReference<Optional<String>>(Optional.empty());
        Await.eventually(
                () -> RELEASED.failure(last.get().orElse("the output of " + command.command())),
                () -> {
                    last.set(problem(command, samples));
                    return last.get().isEmpty();
                });
    }

    private String[] arguments(String line) {
        return Stream.of(line.substring(2).split(" "))
                .map(word -> variables.getOrDefault(word, word))
                .toArray(String[]::new);
    }

    /** Runs a command, and describes what its output lacks. */
    private static Optional<String> problem(Launch command, List<String> samples)
            throws IOException, InterruptedException {
        Ran ran = Commands.runInProcess(LIMIT, command);
        List<JsonNode> printed = new ArrayList<>();
        for (String line : ran.out().lines().toList()) {
            printed.add(MAPPER.readTree(line));
        }
        List<String> missing = new ArrayList<>();
        for (String sample : samples) {
            missing.addAll(missingInClosest("", MAPPER.readTree(sample), printed));
        }
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "%s lacks %s. It printed:\n%s%s"
                                .formatted(ran.command(), missing, ran.out(), ran.err()));
    }

    /** Returns the paths in the sample that {@code actual} lacks, or has with another type. */
    private static List<String> missing(String path, JsonNode sample, JsonNode actual) {
        if (sample.isNull()
                ? actual.isMissingNode()
                : actual.getNodeType() != sample.getNodeType()) {
            return List.of(path + " (" + sample.getNodeType() + ")");
        }
        List<String> missing = new ArrayList<>();
        if (sample.isArray()) {
            List<JsonNode> elements = actual.valueStream().toList();
            sample.forEach(each -> missing.addAll(missingInClosest(path + "[]", each, elements)));
        }
        sample.forEachEntry((name, value) ->
                missing.addAll(missing(path + "." + name, value, actual.path(name))));
        return List.copyOf(missing);
    }

    private static List<String> missingInClosest(
            String path, JsonNode sample, List<JsonNode> candidates) {
        return candidates.stream()
                .map(each -> missing(path, sample, each))
                .min(Comparator.comparingInt(List::size))
                .orElse(List.of(path + sample));
    }
}
