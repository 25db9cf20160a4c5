package io.mlog.benchmarks.tiering;

import io.mlog.benchmarks.NamedOptions;
import io.mlog.benchmarks.brokers.WorkFolder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Runs the benchmarks of tiered storage, one after the other.
 *
 * <p>Arguments: the checkout and the options of {@code tiering.sh}.
 */
public final class TieringComparison {
    private static final List<String> ROWS = List.of("produce", "delay");
    private static final Map<String, String> DEFAULTS =
            Map.of(
                    "--rows", String.join(",", ROWS),
                    "--rounds", "5",
                    "--warm-up", "2",
                    "--mib", "512",
                    "--seconds", "8",
                    "--rate", "20000",
                    "--other-disk", "/dev/shm",
                    "--delay-ms", "200");

    private final List<String> rows;
    private final Rounds rounds;
    private final int mib;
    private final int seconds;
    private final int rate;
    private final Path otherDisk;
    private final int delayMs;

    private TieringComparison(NamedOptions options) {
        rows = options.choices("--rows", ROWS);
        rounds = new Rounds(options.number("--warm-up", 0, 99), options.number("--rounds", 1, 99));
        mib = options.number("--mib", 64, 65_536);
        seconds = options.number("--seconds", 1, 600);
        rate = options.number("--rate", 100, 100_000);
        otherDisk = Path.of(options.text("--other-disk")).toAbsolutePath();
        delayMs = options.number("--delay-ms", 0, 2000);
        if (rows.contains("produce")) {
            checkProduceOptions();
        }
    }

    private void checkProduceOptions() {
        if (!Files.isDirectory(otherDisk)) {
            throw new IllegalArgumentException("--other-disk: there is no directory " + otherDisk);
        }
        if (seconds * rate < TieredTopic.OBJECT_RECORDS) {
            throw new IllegalArgumentException(
                    "--seconds times --rate must be at least %d records, or a turn has no upload"
                            .formatted(TieredTopic.OBJECT_RECORDS));
        }
    }

    /** Runs the chosen rows and prints their tables. */
    public static void main(String[] arguments) throws Exception {
        TieringComparison comparison;
        try {
            comparison =
                    new TieringComparison(
                            new NamedOptions(
                                    DEFAULTS, List.of(arguments).subList(1, arguments.length)));
        } catch (IllegalArgumentException e) {
            System.err.println("tiering.sh: " + e.getMessage());
            System.exit(2);
            return;
        }
        comparison.run(Path.of(arguments[0]));
    }

    private void run(Path checkout) throws Exception {
        WorkFolder folder = WorkFolder.in(Path.of(System.getProperty("java.io.tmpdir")));
        System.out.printf(
                "Data on %s; medians of %d rounds.%n", folder.fileSystem(), rounds.measured());
        for (String row : rows) {
            try (Brokers brokers = new Brokers(checkout, folder.fresh())) {
                if (row.equals("delay")) {
                    new RemoteReads(mib).fromSlowStore(brokers, rounds, delayMs);
                } else {
                    new UploadLatency(rounds, rate, seconds)
                            .compare(brokers, WorkFolder.in(otherDisk));
                }
            }
        }
    }
}
