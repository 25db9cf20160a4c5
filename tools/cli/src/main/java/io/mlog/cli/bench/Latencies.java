package io.mlog.cli.bench;

import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** Latencies in microseconds, to three significant digits. Any thread records; one thread reads. */
final class Latencies {
    private static final int DIGITS = 3;

    /** The upper limits of the histogram's buckets go 1, 2, 5, 10 and so on. */
    private static final int[] STEPS = {1, 2, 5};

    private static final long FIRST_BUCKET_MICROS = 100;

    private final Recorder recent = new Recorder(DIGITS);
    private final Recorder measured = new Recorder(DIGITS);

    /** A summary in milliseconds. All values are 0 if there are no records. */
    record Summary(
            long records,
            double p50Ms,
            double p90Ms,
            double p99Ms,
            double p999Ms,
            double maxMs,
            List<Bucket> histogram) {}

    /** The records with a latency below {@code belowMs} that are in no earlier bucket. */
    record Bucket(double belowMs, long records) {}

    /**
     * Records one latency.
     *
     * @param counts false during the warm-up
     */
    void record(long nanos, boolean counts) {
        long micros = Math.max(0, nanos / 1000);
        recent.recordValue(micros);
        if (counts) {
            measured.recordValue(micros);
        }
    }

    /** The latencies since the last call. */
    Summary takeRecent() {
        return summary(recent.getIntervalHistogram());
    }

    /** The latencies after the warm-up. Call it once. */
    Summary takeMeasured() {
        return summary(measured.getIntervalHistogram());
    }

    private static Summary summary(Histogram all) {
        return new Summary(
                all.getTotalCount(),
                all.getValueAtPercentile(50) / 1e3,
                all.getValueAtPercentile(90) / 1e3,
                all.getValueAtPercentile(99) / 1e3,
                all.getValueAtPercentile(99.9) / 1e3,
                all.getMaxValue() / 1e3,
                buckets(all));
    }

    /** From the first bucket that has records to the last one. */
    private static List<Bucket> buckets(Histogram all) {
        List<Bucket> buckets = new ArrayList<>();
        long counted = 0;
        for (long decade = FIRST_BUCKET_MICROS; counted < all.getTotalCount(); decade *= 10) {
            for (int i = 0; i < STEPS.length && counted < all.getTotalCount(); i++) {
                long limit = decade * STEPS[i];
                long upTo = all.getCountBetweenValues(0, limit - 1);
                if (upTo > 0) {
                    buckets.add(new Bucket(limit / 1e3, upTo - counted));
                }
                counted = upTo;
            }
        }
        return buckets;
    }
}
