package io.mlog.benchmarks;

import java.util.Locale;
import java.util.stream.DoubleStream;

/** The median and the range of a figure over the rounds. Without any round, all three are NaN. */
public record Spread(double median, double lowest, double highest) {
    /** Ignores NaN, which stands for a round that did not measure the figure. */
    public static Spread of(DoubleStream rounds) {
        double[] sorted = rounds.filter(value -> !Double.isNaN(value)).sorted().toArray();
        int count = sorted.length;
        if (count == 0) {
            return new Spread(Double.NaN, Double.NaN, Double.NaN);
        }
        return new Spread(
                (sorted[(count - 1) / 2] + sorted[count / 2]) / 2, sorted[0], sorted[count - 1]);
    }

    /** Whether the whole range of a ratio is on one side of 1. */
    public boolean excludesOne() {
        return lowest > 1 || highest < 1;
    }

    /** The median, or an empty text. */
    public String medianText() {
        return Double.isFinite(median) ? text(median) : "";
    }

    /** The median with the range in parentheses, if the rounds differ. */
    public String rangeText() {
        return Double.isFinite(median) && lowest < highest
                ? "%s (%s–%s)".formatted(text(median), text(lowest), text(highest))
                : medianText();
    }

    private static String text(double value) {
        int decimals = value >= 100 || value == 0 ? 0 : value >= 10 ? 1 : value >= 0.1 ? 2 : 3;
        return String.format(Locale.ROOT, "%,." + decimals + "f", value);
    }
}
