package io.mlog.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LatenciesTest {
    private final Latencies latencies = new Latencies();

    @Test
    void theWarmUpShowsInTheProgressButNotInTheResult() {
        latencies.record(TimeUnit.SECONDS.toNanos(9), false);
        latencies.record(TimeUnit.MILLISECONDS.toNanos(1), true);

        assertThat(latencies.takeRecent().records()).isEqualTo(2);
        assertThat(latencies.takeRecent().records()).isZero();
        assertThat(latencies.takeMeasured().maxMs()).isEqualTo(1.0);
    }

    @Test
    void percentilesAndBucketsDescribeTheSameRecords() {
        for (int i = 1; i <= 1000; i++) {
            latencies.record(TimeUnit.MICROSECONDS.toNanos(295 + 10L * i), true);
        }

        Latencies.Summary summary = latencies.takeMeasured();

        assertThat(summary.p50Ms()).isCloseTo(5.295, withinPercentage(0.2));
        assertThat(summary.p99Ms()).isCloseTo(10.195, withinPercentage(0.2));
        assertThat(summary.histogram())
                .containsExactly(
                        new Latencies.Bucket(0.5, 20),
                        new Latencies.Bucket(1, 50),
                        new Latencies.Bucket(2, 100),
                        new Latencies.Bucket(5, 300),
                        new Latencies.Bucket(10, 500),
                        new Latencies.Bucket(20, 30));
    }

    @Test
    void noRecordsGiveAnEmptyHistogram() {
        assertThat(latencies.takeMeasured().histogram()).isEmpty();
    }
}
