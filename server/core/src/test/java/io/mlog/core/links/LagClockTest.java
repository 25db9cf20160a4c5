package io.mlog.core.links;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LagClockTest {
    private final LagClock clock = new LagClock(0);

    @Test
    void aFirstCopyLagsFromItsStartUntilItReachesTheEnd() {
        clock.observed(0, 1000, 10);
        clock.observed(700, 1000, 999);
        assertThat(clock.lagMs(800)).isEqualTo(800);

        clock.observed(900, 1000, 1000);
        assertThat(clock.lagMs(900)).isZero();
        assertThat(clock.lagMs(5_900)).as("without a response").isEqualTo(5_000);
    }

    @Test
    void aCopyThatNeverReachesTheMovingEndHasASteadyLag() {
        for (long now = 0; now < 100_000; now += 10) {
            clock.observed(now, now + 5_000, now);
            assertThat(clock.lagMs(now)).isBetween(Math.min(now, 5_000), 6_000L);
        }
    }
}
