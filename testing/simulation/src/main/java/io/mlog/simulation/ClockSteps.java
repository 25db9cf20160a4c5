package io.mlog.simulation;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Switches one broker's clock between the true time and either a year later or a year earlier. No
 * record may expire.
 *
 * <p>The steps stay within the documented limits for a slow clock. The clock is behind only while
 * the broker has a reading of another clock. It is never both ahead and behind in one run, because
 * a slow clock must not append to a segment with timestamps in the future.
 */
final class ClockSteps {
    private static final long YEAR_MS = Duration.ofDays(365).toMillis();
    private static final int MAX_GAP_MICROS = 1_500_000;

    private final Cluster cluster;
    private final RandomGenerator random;
    private final SimulatedBroker victim;
    private final int errorYears;
    private boolean over;

    ClockSteps(Cluster cluster, RandomGenerator random) {
        this.cluster = cluster;
        this.random = random;
        this.victim = cluster.broker(1 + random.nextInt(Settings.REPLICAS));
        this.errorYears = random.nextBoolean() ? 1 : -1;
    }

    void begin() {
        cluster.scheduler()
                .after(
                        random.nextInt(MAX_GAP_MICROS),
                        "clock step",
                        () -> {
                            if (!over) {
                                setAhead(random.nextInt(3) > 0 && mayStep() ? errorYears : 0);
                                begin();
                            }
                        });
    }

    /** Corrects the clock. */
    void end() {
        over = true;
        setAhead(0);
    }

    private boolean mayStep() {
        BrokerLife life = victim.life();
        return errorYears > 0 || (life != null && life.hasReadAnotherClock());
    }

    private void setAhead(int years) {
        cluster.scheduler()
                .trace()
                .note(() ->
                        "the clock of broker " + victim.id() + " is off by " + years + " years");
        cluster.counts().one(Counts.Kind.CLOCK_JUMPS);
        victim.clock().setError(years * YEAR_MS);
    }
}
