package io.mlog.benchmarks;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * A script's results as a Markdown table: the median over the rounds, and then the median of each
 * round's ratio to the first candidate in the same round, which a drift of the machine between
 * rounds does not touch; of several rounds also the lowest and the highest ratio.
 */
public final class Table {
    private static final List<Column> COLUMNS =
            List.of(
                    new Column("CPU s", Measurement::cpuSeconds),
                    new Column("rate or value", Measurement::value),
                    new Column("p50 ms", Measurement::p50Ms),
                    new Column("p99 ms", Measurement::p99Ms));

    /** By what was measured, then by candidate: one measurement for each round. */
    private final Map<String, Map<String, List<Measurement>>> rows = new LinkedHashMap<>();

    private final String reference;

    private record Column(String title, ToDoubleFunction<Measurement> figure) {}

    /**
     * @param reference the candidate that the others are compared with
     */
    public Table(String reference) {
        this.reference = reference;
    }

    /** Adds a round's measurement of a candidate to a row. */
    public void add(String row, String candidate, Measurement measurement) {
        rows.computeIfAbsent(row, name -> new LinkedHashMap<>())
                .computeIfAbsent(candidate, name -> new ArrayList<>())
                .add(measurement);
    }

    /** The median of the candidate's ratios to the reference, as the table shows it. */
    public double ratio(String row, String candidate, ToDoubleFunction<Measurement> figure) {
        Map<String, List<Measurement>> candidates = rows.getOrDefault(row, Map.of());
        return ratios(
                        candidates.getOrDefault(candidate, List.of()),
                        candidates.getOrDefault(reference, List.of()),
                        figure)
                .median();
    }

    /** The median of the candidate's figures, as the table shows it. */
    public double median(String row, String candidate, ToDoubleFunction<Measurement> figure) {
        List<Measurement> all = rows.getOrDefault(row, Map.of()).getOrDefault(candidate, List.of());
        return Spread.of(all.stream().mapToDouble(figure)).median();
    }

    @Override
    public String toString() {
        StringBuilder out = new StringBuilder("| work | broker |");
        COLUMNS.forEach(column -> out.append(' ').append(column.title).append("; ratio |"));
        out.append("\n|---|---|---|---|---|---|\n");
        rows.forEach((row, candidates) ->
                candidates.keySet().forEach(name -> appendRow(out, row, candidates, name)));
        return out.toString();
    }

    private void appendRow(
            StringBuilder out, String row, Map<String, List<Measurement>> candidates, String name) {
        out.append("| ").append(row).append(" | ").append(name).append(" |");
        List<Measurement> base = candidates.getOrDefault(reference, List.of());
        for (Column column : COLUMNS) {
            String cell = cell(candidates.getOrDefault(name, List.of()), base, column.figure);
            out.append(' ').append(cell).append(" |");
        }
        out.append('\n');
    }

    @SuppressWarnings("ReferenceEquality") // whether it is the reference itself
    private static String cell(
            List<Measurement> all, List<Measurement> base, ToDoubleFunction<Measurement> figure) {
        String shown = Spread.of(all.stream().mapToDouble(figure)).medianText();
        String ratio = all == base ? "" : ratios(all, base, figure).rangeText();
        return ratio.isEmpty() ? shown : shown + "; " + ratio;
    }

    private static Spread ratios(
            List<Measurement> all, List<Measurement> base, ToDoubleFunction<Measurement> figure) {
        return Spread.of(
                IntStream.range(0, Math.min(all.size(), base.size()))
                        .mapToDouble(round ->
                                figure.applyAsDouble(all.get(round))
                                        / figure.applyAsDouble(base.get(round))));
    }
}
