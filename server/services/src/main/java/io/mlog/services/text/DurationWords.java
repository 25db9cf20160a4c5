package io.mlog.services.text;

import io.mlog.model.Plural;
import java.util.List;
import java.util.Locale;

/** A duration with its unit spelled out, so that a reader notices a wrong unit. */
public final class DurationWords {
    /** A unit is used for durations of at least {@code fromMs}. */
    private record Step(String unit, long unitMs, long fromMs) {}

    private static final List<Step> STEPS =
            List.of(
                    new Step("day", 86_400_000, 2 * 86_400_000),
                    new Step("hour", 3_600_000, 3_600_000),
                    new Step("minute", 60_000, 60_000),
                    new Step("second", 1000, 1000));

    private DurationWords() {}

    /** For example {@code 7 milliseconds}, {@code 24 hours} or {@code 1.5 minutes}. */
    public static String of(long ms) {
        for (Step step : STEPS) {
            if (ms >= step.fromMs) {
                return ms % step.unitMs == 0
                        ? Plural.of(ms / step.unitMs, step.unit)
                        : String.format(
                                Locale.ROOT, "%.1f %ss", (double) ms / step.unitMs, step.unit);
            }
        }
        return Plural.of(ms, "millisecond");
    }
}
