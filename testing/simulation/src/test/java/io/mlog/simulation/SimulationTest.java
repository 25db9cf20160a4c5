package io.mlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.scale.Scale;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;

/**
 * Clusters under faults that seeds choose: nothing acknowledged is lost, whatever happens. The
 * seeds are fixed, unless {@code make simulate} passes its arguments in the {@code simulation.*}
 * properties.
 */
final class SimulationTest {
    private static final int EVENTS = Integer.getInteger("simulation.events", 1000);
    private static final long SEEDS = Long.getLong("simulation.seeds", Scale.of(62, 5750));
    private static final boolean EXPLORES = Long.getLong("simulation.seeds") != null;
    private static final long TIERED = Simulation.FIRST_TIERING_SEED;

    /**
     * For so many fresh seeds there is a further one with transactions, one with the balancer,
     * three with a remote store, four with a link, and four with undeletions.
     */
    private static final int PER_TRANSACTIONAL = 62;

    @Test
    @Timeout(value = 12, unit = TimeUnit.HOURS, threadMode = ThreadMode.SAME_THREAD)
    @Tag("scaled")
    void freshSeedsKeepEveryPromise() throws InterruptedException {
        Long wanted = Long.getLong("simulation.seed");
        long start = EXPLORES ? ThreadLocalRandom.current().nextLong(1, 1L << 48) : Scale.seed(1);
        long first = wanted == null ? start : wanted;
        long further = wanted == null ? SEEDS / PER_TRANSACTIONAL : 0;
        SeedRuns runs = new SeedRuns(EVENTS);

        simulate(runs, first, SEEDS);
        if (further > 0) {
            simulate(runs, -first, further);
            simulate(runs, Simulation.FIRST_BALANCING_SEED + first, further);
            simulate(runs, -Simulation.FIRST_BALANCING_SEED - first, further / 4);
            long tiering = TIERED + first;
            simulate(runs, tiering, 2 * further);
            simulate(runs, -tiering, further);
            simulate(runs, Simulation.FIRST_BALANCING_SEED + tiering, further / 4);
            simulate(runs, Simulation.FIRST_LINK_SEED + first, 4 * further);
            simulate(runs, Simulation.FIRST_UNDELETION_SEED + first, 4 * further);
        }

        Counts counts = runs.counts();
        System.out.println(counts);
        assertThat(counts.of(Counts.Kind.RUNS)).isEqualTo(SEEDS + 13 * further + 2 * (further / 4));
        assertThat(counts.of(Counts.Kind.EVENTS)).isGreaterThan(SEEDS * EVENTS);
        if (further >= 80) {
            assertThat(counts.zeros()).as("kinds of events that never happened").isEmpty();
        }
    }

    private static void simulate(SeedRuns runs, long first, long count)
            throws InterruptedException {
        System.out.printf(
                "simulating %d seeds of %d events from seed %d on%n", count, EVENTS, first);
        runs.run(first, count)
                .ifPresent(failed -> {
                    throw new AssertionError(SeedRuns.story(failed.seed(), EVENTS));
                });
    }

    @Test
    @Tag("long")
    void seedsThatFailedOnceDoNotFailAgain() throws IOException {
        for (String line : regressions()) {
            String[] words = line.split("\\s+", 3);
            long seed = Long.parseLong(words[0]);
            int events = Integer.parseInt(words[1]);
            if (!Simulation.run(seed, events, false, new Counts()).isGood()) {
                throw new AssertionError(words[2] + ": " + SeedRuns.story(seed, events));
            }
        }
    }

    private static List<String> regressions() throws IOException {
        List<String> lines = new ArrayList<>();
        try (BufferedReader reader =
                new BufferedReader(
                        new InputStreamReader(
                                Objects.requireNonNull(
                                        SimulationTest.class.getResourceAsStream(
                                                "/regression-seeds.txt")),
                                StandardCharsets.UTF_8))) {
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                if (!line.isBlank() && !line.startsWith("#")) {
                    lines.add(line);
                }
            }
        }
        return lines;
    }

    @Test
    void theSameSeedIsTheSameRun() {
        for (long seed :
                new long[] {
                    -2,
                    -1,
                    0,
                    1,
                    2,
                    3,
                    Simulation.FIRST_BALANCING_SEED,
                    TIERED,
                    Simulation.FIRST_LINK_SEED,
                    Simulation.FIRST_UNDELETION_SEED
                }) {
            Simulation.Outcome one = Simulation.run(seed, EVENTS, true, new Counts());
            Simulation.Outcome other = Simulation.run(seed, EVENTS, true, new Counts());

            assertThat(one.trace()).hasSizeGreaterThan(EVENTS).isEqualTo(other.trace());
            assertThat(one.traceHash()).isEqualTo(other.traceHash());
        }
        assertThat(Simulation.run(4, EVENTS, false, new Counts()).traceHash())
                .isNotEqualTo(Simulation.run(5, EVENTS, false, new Counts()).traceHash());
    }

    @Test
    void theSameSeedIsTheSameRunInAnotherProcess() throws IOException, InterruptedException {
        Process other =
                new ProcessBuilder(
                                System.getProperty("java.home") + "/bin/java",
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-Xshare:auto",
                                "-cp",
                                System.getProperty("java.class.path"),
                                TraceHashes.class.getName(),
                                "-2",
                                "4",
                                "" + TIERED,
                                "" + (TIERED + 1),
                                "" + -TIERED,
                                "" + -TIERED)
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
        String told = new String(other.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(other.waitFor()).isZero();
        assertThat(told.strip())
                .isEqualTo(TraceHashes.of(-2, 4, TIERED, TIERED + 1, -TIERED, -TIERED));
    }
}
