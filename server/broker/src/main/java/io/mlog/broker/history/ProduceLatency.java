package io.mlog.broker.history;

import io.mlog.services.cluster.HistoryService.Period;
import io.mlog.services.metrics.RequestMetrics;
import io.mlog.services.metrics.RequestStats;
import io.mlog.services.metrics.Samples;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Records quantiles of the produce requests that this broker answered in each interval. One thread.
 */
final class ProduceLatency {
    private final RequestMetrics requests;
    private final Map<Period, Baseline> baselines = new EnumMap<>(Period.class);
    private long[] previous = new long[0];

    /** The histogram's counts when an interval began. */
    private record Baseline(long interval, long[] counts) {}

    ProduceLatency(RequestMetrics requests) {
        this.requests = requests;
    }

    void sample(SeriesStore store) {
        List<Samples.Histogram> histograms =
                Stream.of(
                                requests.find("kafka", "Produce"),
                                requests.find("json", "Produce"),
                                requests.find("json", "ProduceBatch"))
                        .flatMap(Optional::stream)
                        .map(RequestStats::histogram)
                        .toList();
        if (histograms.isEmpty()) {
            return;
        }
        double[] bounds = histograms.getFirst().bounds();
        long[] now = new long[bounds.length];
        Arrays.setAll(now, i -> histograms.stream().mapToLong(each -> each.counts()[i]).sum());
        long[] hour = within(Period.HOUR, store, now);
        long[] day = within(Period.DAY, store, now);
        previous = now;
        if (Arrays.stream(hour).sum() > 0) {
            store.record(
                    new SeriesStore.Key(Metric.PRODUCE_P50, ""),
                    micros(0.5, bounds, hour),
                    micros(0.5, bounds, day),
                    List.of());
            store.record(
                    new SeriesStore.Key(Metric.PRODUCE_P99, ""),
                    micros(0.99, bounds, hour),
                    micros(0.99, bounds, day),
                    List.of());
        }
    }

    private long[] within(Period period, SeriesStore store, long[] now) {
        Baseline baseline = baselines.get(period);
        if (baseline == null || baseline.interval != store.interval(period)) {
            baseline = new Baseline(store.interval(period), Arrays.copyOf(previous, now.length));
            baselines.put(period, baseline);
        }
        long[] before = baseline.counts;
        return IntStream.range(0, now.length).mapToLong(i -> now[i] - before[i]).toArray();
    }

    /**
     * Interpolates within a bucket. The last bucket has no upper bound, and yields its lower one.
     */
    private static double micros(double quantile, double[] boundsSeconds, long[] counts) {
        double rank = quantile * (double) Arrays.stream(counts).sum();
        double lower = 0;
        for (int i = 0; i < counts.length - 1; i++) {
            if (rank <= (double) counts[i]) {
                return 1e6 * (lower + (boundsSeconds[i] - lower) * rank / (double) counts[i]);
            }
            rank -= (double) counts[i];
            lower = boundsSeconds[i];
        }
        return 1e6 * lower;
    }
}
