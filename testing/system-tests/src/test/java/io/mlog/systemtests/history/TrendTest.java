package io.mlog.systemtests.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TrendTest {
    @Test
    void steadyGrowthIsFound() {
        assertThat(growth(50, 51, 52, 53, 54, 55, 56, 57, 58, 59, 60, 61)).isPresent();
    }

    @Test
    void aWarmUpAndSinglePeaksAreNoGrowth() {
        assertThat(growth(10, 20, 30, 50, 20, 52, 50, 90, 50, 53, 51, 90)).isEmpty();
    }

    private static Optional<Violation> growth(long... samples) {
        Trend trend = new Trend("threads", 5);
        LongStream.of(samples).forEach(trend::add);
        return trend.growth();
    }
}
