package io.mlog.benchmarks.comparison;

import io.mlog.benchmarks.Figure;
import io.mlog.benchmarks.comparison.Options.Refused;
import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.SequencedMap;

/**
 * The figures of one run, and the file from which an interrupted run continues. The file is
 * replaced atomically after each trial. It belongs to the comparison's thread.
 */
final class Results {
    private static final String CONDITION = "condition.";

    private final Path file;
    private final Properties stored = new Properties();

    /**
     * Reads the file if it exists.
     *
     * @param conditions what all trials of a run must have in common, by name
     */
    Results(Path file, Map<String, String> conditions) throws IOException, Refused {
        this.file = file.toAbsolutePath();
        if (Files.exists(file)) {
            try (Reader in = Files.newBufferedReader(file)) {
                stored.load(in);
            }
            require(conditions);
        } else {
            conditions.forEach((name, value) -> stored.setProperty(CONDITION + name, value));
            Files.createDirectories(this.file.resolveSibling(""));
            save();
        }
    }

    /** Fails unless the run began under these conditions. */
    void require(Map<String, String> conditions) throws Refused {
        for (var now : conditions.entrySet()) {
            String before = stored.getProperty(CONDITION + now.getKey(), "unknown");
            if (!before.equals(now.getValue())) {
                throw new Refused(
                        "%s was measured with the %s '%s', not '%s': start a new run with another --results file"
                                .formatted(file, now.getKey(), before, now.getValue()));
            }
        }
    }

    /** Rows warm the brokers up for each other, so only a trial of exactly these rows counts. */
    boolean has(int round, String broker, List<String> rows) {
        String trial = String.join(",", rows);
        return rows.stream()
                .allMatch(
                        row -> trial.equals(stored.getProperty(key(round, broker, row, "trial"))));
    }

    /** Stores a trial's figures, by row in the order of measurement. */
    void add(int round, String broker, SequencedMap<String, Map<Figure, Double>> rows)
            throws IOException {
        rows.forEach((row, figures) -> {
            stored.setProperty(key(round, broker, row, "trial"), String.join(",", rows.keySet()));
            figures.forEach((figure, value) ->
                    stored.setProperty(key(round, broker, row, figure.name()), value.toString()));
        });
        save();
    }

    /** NaN if the figure was not measured. */
    double figure(int round, String broker, String row, Figure figure) {
        return Double.parseDouble(
                stored.getProperty(key(round, broker, row, figure.name()), "NaN"));
    }

    private void save() throws IOException {
        Path next = file.resolveSibling(file.getFileName() + ".tmp");
        try (Writer out = Files.newBufferedWriter(next)) {
            stored.store(out, "ROW.FIGURE.BROKER.ROUND");
        }
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }

    private static String key(int round, String broker, String row, String what) {
        return row + "." + what + "." + broker + "." + round;
    }
}
