package io.mlog.benchmarks.comparison;

import io.mlog.benchmarks.Figure;
import io.mlog.benchmarks.Spread;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Selects the README's figures. A figure appears only if all rounds agree on whether mlog or Kafka
 * is better, and the worst such figure of the whole comparison always appears.
 */
record Headlines(Report report) {
    private static final List<Line> PREFERRED =
            List.of(
                    new Line("start", Figure.START_SECONDS, "Start time, s"),
                    new Line("start", Figure.MEMORY, "Idle memory, MiB"),
                    new Line(
                            "failover",
                            Figure.FAILOVER,
                            "Failover after `kill -9` of a partition leader, s"),
                    new Line(
                            "mixed-100",
                            Figure.P50,
                            "Median `acks=all` latency, 100 partitions, 5,000 records/s, ms"));

    private record Line(String row, Figure figure, String title) {}

    /** The rows of a Markdown table with a title, Kafka's median and mlog's median. */
    String tableRows() {
        Stream<Line> worst =
                report.rows().stream()
                        .flatMap(Headlines::asWorst)
                        .filter(this::isClear)
                        .max(Comparator.comparingDouble(this::timesWorse))
                        .stream();
        return Stream.concat(PREFERRED.stream().filter(this::isClear), worst)
                .map(this::tableRow)
                .collect(Collectors.joining());
    }

    private static Stream<Line> asWorst(Row row) {
        String title = "mlog's worst result: " + row.title() + ". ";
        return Arrays.stream(Figure.values())
                .filter(figure -> !figure.isContext())
                .map(figure -> new Line(row.name(), figure, title + figure.title()));
    }

    private boolean isClear(Line line) {
        return ratio(line).excludesOne();
    }

    private double timesWorse(Line line) {
        return line.figure().timesWorse(ratio(line).median());
    }

    private Spread ratio(Line line) {
        return report.ratio("mlog", "kafka", line.row(), line.figure());
    }

    private String tableRow(Line line) {
        return "| %s | %s | %s |\n"
                .formatted(
                        line.title(),
                        report.spread("kafka", line.row(), line.figure()).medianText(),
                        report.spread("mlog", line.row(), line.figure()).medianText());
    }
}
