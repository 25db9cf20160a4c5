package io.mlog.systemtests.history;

import io.mlog.systemtests.history.Violation.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Samples of one resource of one process. The first quarter is the warm-up. The medians of the
 * second and last quarters are compared, because single samples vary with the broker's roles. Not
 * thread-safe.
 */
public final class Trend {
    /** Three samples for each quarter. */
    public static final int MIN_SAMPLES = 12;

    private final String name;
    private final long tolerance;
    private final List<Long> samples = new ArrayList<>();

    public Trend(String name, long tolerance) {
        this.name = name;
        this.tolerance = tolerance;
    }

    public void add(long sample) {
        samples.add(sample);
    }

    /** Requires {@link #MIN_SAMPLES}. */
    public Optional<Violation> growth() {
        return median(3) - median(1) > tolerance
                ? Optional.of(new Violation(Kind.GROWTH, this + ": " + samples))
                : Optional.empty();
    }

    private long median(int quarter) {
        List<Long> sorted =
                samples
                        .subList(quarter * samples.size() / 4, (quarter + 1) * samples.size() / 4)
                        .stream()
                        .sorted()
                        .toList();
        return sorted.get(sorted.size() / 2);
    }

    @Override
    public String toString() {
        return "%s: %d, %d, %d, %d in the quarters of %d samples; %+d after the warm-up, %d allowed"
                .formatted(
                        name,
                        median(0),
                        median(1),
                        median(2),
                        median(3),
                        samples.size(),
                        median(3) - median(1),
                        tolerance);
    }
}
