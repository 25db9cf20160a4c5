package io.mlog.simulation;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Switches one broker's clock between the true time, a year later and a year earlier. No record may
 * expire.
 *
 * <p>The broker never starts with a slow clock, because a simulated broker stores no trusted time.
 */
final class ClockSteps {
    private static final long YEAR_MS = Duration.ofDays(365).toMillis();
    private static final int MAX_GAP_MICROS = 1_500_000;

    private final Cluster cluster;
    private final RandomGenerator random;
    private final SimulatedBroker victim;
    private boolean over;

    ClockSteps(Cluster cluster, RandomGenerator random) {
        this.cluster = cluster;
        this.random = random;
        this.victim = cluster.broker(1 + random.nextInt(Settings.REPLICAS));
    }

    void begin() {
        cluster.scheduler()
                .after(
                        random.nextInt(MAX_GAP_MICROS),
                        "clock step",
                        () -> {
                            if (!over) {
                                setAhead(random.nextInt(victim.life() == null ? 0 : -1, 2));
                                begin();
                            }
                        });
    }

    /** Corrects the clock. */
    void end() {
        over = true;
        setAhead(0);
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
