package io.mlog.systemtests.chaos;

import io.mlog.systemtests.chaos.Fault.Neighbour;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The steps of a run, without an end: the same seed gives the same ones where the same faults are
 * possible. Every kind of fault comes once before any comes again.
 */
final class Schedule {
    private static final List<Function<Schedule, Fault>> KINDS =
            List.of(
                    s -> new Fault.Kill(s.target()),
                    s -> new Fault.KillAll(),
                    s -> new Fault.KillAllDamageOne(s.target(), s.random.nextLong()),
                    s -> new Fault.KillAllLeaveOne(s.target()),
                    s -> new Fault.KillCoordinators(),
                    s -> new Fault.Restart(s.target()),
                    s -> new Fault.RollingRestart(),
                    s -> new Fault.DeleteRecords(s.random.nextBoolean()),
                    s -> new Fault.Pause(s.target()),
                    s -> new Fault.Isolate(s.target()),
                    s -> new Fault.Cut(s.target(), s.neighbour()),
                    s -> new Fault.CutOneWay(s.target(), s.neighbour(), s.random.nextBoolean()),
                    s -> new Fault.CutReplication(s.random.nextBoolean()),
                    s -> new Fault.Delay(s.target(), s.between(5, 300)),
                    s -> new Fault.Reset(s.target()),
                    s -> new Fault.Wipe(s.target()),
                    s -> new Fault.WipeFirstNode(),
                    s -> new Fault.FullDisk(s.target(), s.random.nextBoolean()),
                    s -> new Fault.HangingDisk(s.target()),
                    s -> new Fault.SwappedDisks(s.target(), s.neighbour()),
                    s -> new Fault.OldCopy(s.target()),
                    s -> new Fault.Unbalance(s.target()),
                    s -> new Fault.StoreOutage(),
                    s -> new Fault.RenewCertificates(),
                    s -> new Fault.ReplaceKey(s.target()),
                    s -> new Fault.CorruptBatch(s.target()),
                    s -> new Fault.ClockStep(),
                    s -> new Fault.Undelete(s.target()),
                    s -> new Fault.LongStop(s.random.nextBoolean()),
                    s -> new Fault.LoseDirectory(s.target()),
                    s -> new Fault.LoseKeptSegment(s.random.nextBoolean()));

    private static final List<Target> TARGETS = List.of(Target.values());

    private final Random random;
    private final Pace pace;
    private final Predicate<Fault> possible;
    private final List<Function<Schedule, Fault>> left = new ArrayList<>();

    /** How long faults last. */
    enum Pace {
        /** Many in a short time. */
        BRIEF(200, 2_000, 500),
        /** Also longer than the session of a broker, after which it is fenced. */
        THOROUGH(200, 9_000, 3_000);

        private final int leastMs;
        private final int mostMs;
        private final int mostCalmMs;

        Pace(int leastMs, int mostMs, int mostCalmMs) {
            this.leastMs = leastMs;
            this.mostMs = mostMs;
            this.mostCalmMs = mostCalmMs;
        }
    }

    /**
     * @param possible whether it can happen here; else the next one takes its place
     */
    Schedule(long seed, Pace pace, Predicate<Fault> possible) {
        this.random = new Random(seed);
        this.pace = pace;
        this.possible = possible;
    }

    Step next() {
        for (int i = 0; i < 2 * KINDS.size(); i++) {
            Fault fault = draw();
            if (possible.test(fault)) {
                Duration lasts = between(pace.leastMs, pace.mostMs);
                return new Step(fault, lasts, between(0, pace.mostCalmMs));
            }
        }
        throw new IllegalStateException("none of the faults that are wanted can happen here");
    }

    private Fault draw() {
        if (left.isEmpty()) {
            left.addAll(KINDS);
            Collections.shuffle(left, random);
        }
        return left.removeLast().apply(this);
    }

    private Target target() {
        return TARGETS.get(random.nextInt(TARGETS.size()));
    }

    private Neighbour neighbour() {
        return random.nextBoolean() ? Neighbour.NEXT : Neighbour.AFTER_NEXT;
    }

    private Duration between(int leastMs, int mostMs) {
        return Duration.ofMillis(random.nextInt(leastMs, mostMs + 1));
    }
}
