package io.mlog.benchmarks.comparison;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.benchmarks.Figure;
import io.mlog.benchmarks.brokers.Candidate;
import io.mlog.benchmarks.comparison.Options.Refused;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The comparison's results, tables and pages, with invented figures and without brokers. */
class ComparisonTest {
    private static final Path ROOT =
            Path.of(Objects.requireNonNull(System.getProperty("mlog.root")));
    private static final Map<String, String> BUILD = Map.of("build", "a");
    private static final List<Row> ROWS =
            Rows.setups(ROOT).stream().flatMap(setup -> setup.rows().stream()).toList();

    private final Path directory;
    private final Path file;
    private final Results results;
    private final Report report;

    ComparisonTest(@TempDir Path directory) throws Exception {
        this.directory = directory;
        file = directory.resolve("runs/results");
        results = new Results(file, BUILD);
        report = new Report(results, 3, ROWS, List.of("kafka", "kafka fsync", "mlog"));
    }

    @Test
    void ratiosAreTakenWithinRoundsAndLossesAreBold() throws IOException {
        for (Figure figure : List.of(Figure.RATE, Figure.CPU_PER_RECORD)) {
            add("kafka", "large", figure, 100, 200, 1000);
            add("mlog", "large", figure, 300, 100, 2000);
        }

        assertThat(report.tables())
                .contains(
                        "| Kafka | mlog | mlog ÷ Kafka |",
                        "| Records/s | 200 | 300 | 2.00 (0.50–3.00) |",
                        "µs | 200 | 300 | **2.00 (0.50–3.00)** |");
    }

    @Test
    void aFailedTrialDoesNotShiftTheRoundsAgainstEachOther() throws IOException {
        add("kafka", "large", Figure.RATE, Double.NaN, 200, 400);
        add("mlog", "large", Figure.RATE, 100, 400, 800);

        assertThat(report.tables()).contains("| 300 | 400 | 2.00 |");
    }

    @Test
    void aResumedRunSkipsOnlyFinishedTrialsOfTheSameRows() throws Exception {
        add("kafka fsync", "large", Figure.RATE, 100);
        add("kafka fsync", "steady", Figure.P50, 1);

        Results resumed = new Results(file, BUILD);

        assertThat(resumed.figure(1, "kafka fsync", "large", Figure.RATE)).isEqualTo(100);
        assertThat(resumed.has(1, "kafka fsync", List.of("large"))).isTrue();
        assertThat(resumed.has(2, "kafka fsync", List.of("large"))).isFalse();
        assertThat(resumed.has(1, "mlog", List.of("large"))).isFalse();
        assertThat(resumed.has(1, "kafka fsync", List.of("large", "steady"))).isFalse();
    }

    @Test
    void aRunIsNotResumedWithAnotherBuild() {
        assertThatThrownBy(() -> new Results(file, Map.of("build", "b")))
                .hasMessageContaining("the build 'a', not 'b'");
    }

    @Test
    void aPartialRunMayNotWriteThePages() throws Refused {
        assertThat(Options.parse(List.of("--write", "5")).write()).isTrue();
        for (String words : List.of("1", "5 0.5", "--rows start", "--brokers mlog")) {
            assertThatThrownBy(() -> Options.parse(List.of((words + " --write").split(" "))))
                    .hasMessageStartingWith("--write needs");
        }
    }

    @Test
    void writingReplacesTheFiguresOfBothPagesAndKeepsTheRest() throws IOException {
        Files.createDirectories(directory.resolve("docs/reference"));
        Path page =
                Files.copy(ROOT.resolve(Pages.PERFORMANCE), directory.resolve(Pages.PERFORMANCE));
        Path readme = Files.copy(ROOT.resolve(Pages.README), directory.resolve(Pages.README));
        add("kafka", "start", Figure.MEMORY, 888);
        for (int mib : List.of(777, 222)) {
            add("mlog", "start", Figure.MEMORY, mib);
            new Pages(directory).write(report, "");
        }

        assertThat(Files.readString(page))
                .startsWith("# Performance")
                .contains("| 888 | 222 | 0.25 |", "## Other measurements")
                .containsOnlyOnce("## Hardware and method")
                .doesNotContain("777");
        assertThat(Files.readString(readme))
                .contains("| Idle memory, MiB | 888 | 222 |", "## Guarantees", "## Documentation")
                .containsOnlyOnce("| Idle memory, MiB |");
    }

    @Test
    void theReadmeOmitsAFigureOnWhichTheRoundsDisagree() throws IOException {
        add("kafka", "start", Figure.MEMORY, 300, 300, 300);
        add("mlog", "start", Figure.MEMORY, 100, 150, 200);
        // The medians suggest a win, although mlog loses two rounds.
        add("kafka", "mixed-100", Figure.P50, 1, 2.8, 6);
        add("mlog", "mixed-100", Figure.P50, 2, 4, 2.5);

        assertThat(new Headlines(report).tableRows())
                .contains("| Idle memory, MiB | 300 | 150 |")
                .doesNotContain("latency");
    }

    @Test
    void theReadmeShowsTheWorstFigureOnWhichTheRoundsAgree() throws IOException {
        add("kafka", "lone", Figure.P99, 1, 1, 1);
        add("mlog", "lone", Figure.P99, 0.9, 50, 60);
        add("kafka", "steady", Figure.P999, 1, 1, 1);
        add("mlog", "steady", Figure.P999, 2, 3, 4);
        add("kafka", "large", Figure.RATE, 100, 100, 100);
        add("mlog", "large", Figure.RATE, 900, 900, 900);
        assertThat(new Headlines(report).tableRows())
                .isEqualTo(
                        "| mlog's worst result: 2,000 records/s of 1 KB. p99.9 latency, ms | 1.00 | 3.00 |\n");

        add("mlog", "large", Figure.RATE, 20, 25, 30);
        assertThat(new Headlines(report).tableRows())
                .isEqualTo(
                        "| mlog's worst result: 1 KB records in 64 KB batches. Records/s | 100 | 25.0 |\n");
    }

    @Test
    void mlogWithoutFsyncRunsOneRowUnlessItIsNamed() throws Refused {
        Candidate os = new Candidate.Mlog("mlog os", ROOT, "os");
        Options byDefault = Options.parse(List.of());
        Options named = Options.parse(List.of("--brokers", "mlog os,mlog"));

        assertThat(ROWS.stream().filter(row -> byDefault.runs(os, row)).map(Row::name))
                .containsExactly("checkpoints");
        assertThat(ROWS).allMatch(row -> named.runs(os, row));
    }

    @Test
    void aSlowDiskProbeDoesNotCountAgainstMlog() throws IOException {
        add("kafka", "steady", Figure.PROBE_P999, 1, 1, 1);
        add("mlog", "steady", Figure.PROBE_P999, 9, 9, 9);

        assertThat(report.tables()).contains("| Disk probe: p99.9, ms | 1.00 | 9.00 | 9.00 |");
        assertThat(new Headlines(report).tableRows()).isEmpty();
    }

    @Test
    void turnsRejectRowsThatNeedNewBrokers() throws Refused {
        List<Setup> setups = Rows.setups(ROOT);

        assertThat(Options.parse(List.of("--turn", "2", "--rows", "large")).chosenOf(setups))
                .isNotEmpty();
        assertThatThrownBy(() ->
                        Options.parse(List.of("--turn", "2", "--rows", "large,failover"))
                                .chosenOf(setups))
                .hasMessage("the row 'failover' cannot run with --turn");
        assertThatThrownBy(() -> Options.parse(List.of("--turn", "2")))
                .hasMessageStartingWith("--turn needs --rows");
    }

    @Test
    void theManualDescribesEveryRow() throws IOException {
        List<String> names = ROWS.stream().map(row -> "`" + row.name() + "`").toList();

        assertThat(names).doesNotHaveDuplicates();
        assertThat(Files.readString(ROOT.resolve("docs/internals/benchmarks.md"))).contains(names);
    }

    private void add(String broker, String row, Figure figure, double... rounds)
            throws IOException {
        for (int i = 0; i < rounds.length; i++) {
            results.add(i + 1, broker, new TreeMap<>(Map.of(row, Map.of(figure, rounds[i]))));
        }
    }
}
