package io.mlog.services.metrics;

import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Latencies and failures of one kind of request. Any thread; recording is a few additions and
 * allocates nothing.
 */
public final class RequestStats {
    /** Upper bounds of the latency buckets, in nanoseconds; one more bucket takes the rest. */
    private static final long[] BOUNDS_NANOS = {
        50_000,
        100_000,
        250_000,
        500_000,
        1_000_000,
        2_500_000,
        5_000_000,
        10_000_000,
        25_000_000,
        50_000_000,
        100_000_000,
        250_000_000,
        500_000_000,
        1_000_000_000,
        5_000_000_000L
    };

    private static final Logger LOG = LoggerFactory.getLogger(RequestStats.class);

    /** What the log calls slow; some requests wait that long by their client's wish. */
    private static final long SLOW_NANOS = 1_000_000_000;

    private final String name;
    private final LongAdder[] buckets = new LongAdder[BOUNDS_NANOS.length + 1];
    private final LongAdder totalNanos = new LongAdder();
    private final LongAdder failures = new LongAdder();

    /**
     * No request yet.
     *
     * @param name of the kind, for the log
     */
    RequestStats(String name) {
        this.name = name;
        for (int i = 0; i < buckets.length; i++) {
            buckets[i] = new LongAdder();
        }
    }

    /**
     * Records one answered request.
     *
     * @param nanos from the last byte of the request to the hand-over of its answer
     * @param failed whether the whole request was answered by an error
     */
    public void answered(long nanos, boolean failed) {
        buckets[bucketOf(nanos)].increment();
        totalNanos.add(nanos);
        if (nanos > SLOW_NANOS) {
            LOG.debug("{} took {} ms", name, nanos / 1_000_000);
        }
        if (failed) {
            failures.increment();
        }
    }

    private static int bucketOf(long nanos) {
        int bucket = 0;
        while (bucket < BOUNDS_NANOS.length && nanos > BOUNDS_NANOS[bucket]) {
            bucket++;
        }
        return bucket;
    }

    /** Number of answered requests. */
    public long count() {
        long count = 0;
        for (LongAdder bucket : buckets) {
            count += bucket.sum();
        }
        return count;
    }

    /** Number of requests answered by an error. */
    public long failures() {
        return failures.sum();
    }

    /** The latencies of all requests so far. */
    public Samples.Histogram histogram() {
        double[] bounds = new double[buckets.length];
        long[] counts = new long[buckets.length];
        for (int i = 0; i < buckets.length; i++) {
            bounds[i] = i < BOUNDS_NANOS.length ? BOUNDS_NANOS[i] / 1e9 : Double.POSITIVE_INFINITY;
            counts[i] = buckets[i].sum();
        }
        return new Samples.Histogram(bounds, counts, totalNanos.sum() / 1e9);
    }
}
