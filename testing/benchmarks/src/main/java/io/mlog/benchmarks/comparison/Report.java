package io.mlog.benchmarks.comparison;

import io.mlog.benchmarks.Figure;
import io.mlog.benchmarks.Spread;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The results as Markdown tables. A ratio is computed within each round, so that the machine's
 * drift between rounds cancels out.
 *
 * @param brokers the names of the columns; the last is compared with each of the others
 */
record Report(Results results, int rounds, List<Row> rows, List<String> brokers) {
    /** One table for each section that has figures. */
    String tables() {
        return Arrays.stream(Row.Section.values()).map(this::table).collect(Collectors.joining());
    }

    Spread spread(String broker, String row, Figure figure) {
        return overRounds(round -> results.figure(round, broker, row, figure));
    }

    /** The ratios of one broker's figure to another's. */
    Spread ratio(String broker, String other, String row, Figure figure) {
        return overRounds(round ->
                results.figure(round, broker, row, figure)
                        / results.figure(round, other, row, figure));
    }

    private String table(Row.Section section) {
        List<Row> shown = rows.stream().filter(row -> row.section() == section).toList();
        List<String> columns =
                brokers.stream()
                        .filter(broker ->
                                shown.stream()
                                        .anyMatch(row -> !figures(row, List.of(broker)).isEmpty()))
                        .toList();
        if (columns.isEmpty()) {
            return "";
        }
        List<String> head = new ArrayList<>(List.of("Workload", "Measurement"));
        columns.forEach(broker -> head.add(title(broker)));
        others(columns).forEach(other -> head.add(title(columns.getLast()) + " ÷ " + title(other)));
        StringBuilder out = new StringBuilder("## " + section.title + "\n\n" + line(head));
        out.append("|---".repeat(head.size())).append("|\n");
        for (Row row : shown) {
            String workload = row.title();
            for (Figure figure : figures(row, columns)) {
                out.append(line(cells(workload, row.name(), figure, columns)));
                workload = "";
            }
        }
        return out.append('\n').toString();
    }

    private List<String> cells(String workload, String row, Figure figure, List<String> columns) {
        List<String> cells = new ArrayList<>(List.of(workload, figure.title()));
        for (String broker : columns) {
            Spread own = spread(broker, row, figure);
            cells.add(
                    columns.size() == 1 || figure == Figure.GROWTH || figure == Figure.PEER_RATIO
                            ? own.rangeText()
                            : own.medianText());
        }
        for (String other : others(columns)) {
            Spread ratio = ratio(columns.getLast(), other, row, figure);
            String text = ratio.rangeText();
            cells.add(
                    !text.isEmpty() && figure.isWorse(ratio.median()) ? "**" + text + "**" : text);
        }
        return cells;
    }

    /** The figures of the row that any of these brokers has. */
    private List<Figure> figures(Row row, List<String> columns) {
        return Arrays.stream(Figure.values())
                .filter(figure ->
                        columns.stream()
                                .anyMatch(broker ->
                                        !Double.isNaN(spread(broker, row.name(), figure).median())))
                .toList();
    }

    private Spread overRounds(IntToDoubleFunction figure) {
        return Spread.of(IntStream.rangeClosed(1, rounds).mapToDouble(figure));
    }

    private static List<String> others(List<String> columns) {
        return columns.subList(0, columns.size() - 1);
    }

    private static String title(String broker) {
        return broker.replace("kafka", "Kafka")
                .replace(" fsync", " with fsync")
                .replace(" os", " with `flush=os`");
    }

    private static String line(List<String> cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }
}
