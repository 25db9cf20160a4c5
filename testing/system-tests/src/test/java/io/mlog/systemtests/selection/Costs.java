package io.mlog.systemtests.selection;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The committed CPU seconds of each test class, including its processes. */
record Costs(Map<String, Integer> cpuSeconds) {
    static final String FILE = "testing/system-tests/costs.tsv";

    /** The estimate for a class that was never measured. */
    static final int UNKNOWN_CPU_SECONDS = 10;

    /** Fewer classes do not show the speed of a machine, because each run has a warm-up. */
    private static final int MIN_CLASSES_TO_COMPARE = 20;

    static Costs read(Path root) throws IOException {
        return new Costs(
                Files.readAllLines(root.resolve(FILE)).stream()
                        .map(line -> line.split("\t", -1))
                        .collect(Collectors.toMap(row -> row[0], row -> Integer.parseInt(row[1]))));
    }

    int of(String name) {
        return cpuSeconds.getOrDefault(name, UNKNOWN_CPU_SECONDS);
    }

    /**
     * Returns the costs of these tests after a run. The measurements are scaled so that the classes
     * with a committed cost keep their sum. The budget thus keeps its meaning on a faster or slower
     * machine.
     *
     * @param report the lines of {@code target/test-costs.tsv}
     */
    Costs updated(List<String> tests, List<String> report) {
        Map<String, Double> measured = new HashMap<>();
        for (String line : report) {
            String[] row = line.split("\t", -1);
            measured.put(
                    row[0].replace(SystemTest.PACKAGE, ""),
                    Double.parseDouble(row[3]) + Double.parseDouble(row[4]));
        }
        List<String> known = measured.keySet().stream().filter(cpuSeconds::containsKey).toList();
        double scale =
                known.size() < MIN_CLASSES_TO_COMPARE
                        ? 1
                        : known.stream().mapToInt(this::of).sum()
                                / known.stream().mapToDouble(measured::get).sum();
        Map<String, Integer> next = new HashMap<>(cpuSeconds);
        measured.forEach(
                (name, seconds) -> next.put(name, (int) Math.max(1, Math.round(scale * seconds))));
        next.keySet().retainAll(tests);
        return new Costs(next);
    }

    void write(Path root) throws IOException {
        Files.write(
                root.resolve(FILE),
                new TreeMap<>(cpuSeconds)
                        .entrySet().stream()
                                .map(it -> it.getKey() + "\t" + it.getValue())
                                .toList());
    }
}
