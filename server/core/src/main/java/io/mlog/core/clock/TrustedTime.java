package io.mlog.core.clock;

import static io.mlog.core.clock.ClockAgreement.TOLERANCE_MS;

import io.mlog.core.clock.ClockAgreement.Status;
import java.util.ArrayList;
import java.util.List;

/**
 * The time that a broker trusts. It advances with the monotonic clock, and follows a step of the
 * observed clock only after that step has lasted for {@link #DELAY_MS} of running time. A stop is a
 * step ahead, because the broker cannot distinguish it from a start with a fast clock. Immutable.
 *
 * <pre>
 * the observed clock              effect
 * moves within the tolerance      all times move with it
 * steps ahead                     a new step waits; earlier steps keep their deadlines
 * returns towards trusted time    the steps beyond the clock are shortened or dropped
 * falls behind trusted time       one step back waits, and data is dated by the former clock
 * </pre>
 *
 * <p>All times are offsets from the monotonic clock, {@code uptimeMs}. At an uptime of 0, they are
 * ms since the epoch, which is the form that a broker stores.
 *
 * @param trustedMs the trusted time
 * @param datingMs the clock before its step back; meaningless without such a step
 * @param steps the steps ahead in ascending order, or a single step back
 */
public record TrustedTime(long trustedMs, long datingMs, List<Step> steps) {
    /** How much running time a step waits. */
    public static final long DELAY_MS = 24 * 3_600_000;

    /** How often a running broker stores this state. */
    public static final long SAVE_INTERVAL_MS = 5 * 60_000;

    /** After a crash, the stored time can be a whole interval older than the stop. */
    static final long SHORT_STOP_MS = TOLERANCE_MS + SAVE_INTERVAL_MS;

    /** Beyond this number, a new step replaces the latest one, which therefore waits longer. */
    static final int MAX_STEPS = 64;

    /**
     * A step of the clock that is not trusted yet.
     *
     * @param clockMs the clock after the step
     * @param dueMs the uptime at which the step is trusted
     * @param atStart whether the step was found at a start, so that a stop may explain it
     */
    public record Step(long clockMs, long dueMs, boolean atStart) {}

    public TrustedTime {
        steps = List.copyOf(steps);
    }

    /** Trusts that time. */
    public static TrustedTime of(long offsetMs) {
        return new TrustedTime(offsetMs, offsetMs, List.of());
    }

    /** The form to store, which does not depend on this process's monotonic clock. */
    public TrustedTime saved(long uptimeMs) {
        return moved(uptimeMs, -uptimeMs);
    }

    /** Continues a {@link #saved} state in a new process, whose clock has that offset. */
    TrustedTime resumed(long offsetMs, long uptimeMs) {
        return moved(-uptimeMs, uptimeMs).observe(offsetMs, uptimeMs, true);
    }

    /** Takes a reading of the clock, and trusts the steps that are due. */
    TrustedTime next(long offsetMs, long uptimeMs) {
        TrustedTime now = observe(offsetMs, uptimeMs, false);
        while (!now.steps.isEmpty() && now.steps.getFirst().dueMs <= uptimeMs) {
            now = now.trusting(now.steps.getFirst().clockMs);
        }
        return now;
    }

    /** Takes the time that another broker trusts, which confirms the steps up to that time. */
    TrustedTime confirmedBy(long peerTrustedMs) {
        if (steps.isEmpty() || isCurrent(peerTrustedMs)) {
            return of(clockMs());
        }
        return !isBehind() && peerTrustedMs > trustedMs + TOLERANCE_MS
                ? trusting(Math.min(peerTrustedMs, clockMs()))
                : this;
    }

    /** Whether a clock with that offset has not stepped since the last reading. */
    boolean isCurrent(long offsetMs) {
        return Math.abs(offsetMs - clockMs()) <= TOLERANCE_MS;
    }

    /** The earliest time with which data may be dated; unlimited unless a step back waits. */
    long datingFloorMs(long uptimeMs) {
        return isBehind() ? uptimeMs + datingMs : Long.MIN_VALUE;
    }

    Status status(long uptimeMs) {
        if (steps.isEmpty()) {
            return new Status.Agreed();
        }
        boolean shortStops = !isBehind();
        long beforeMs = trustedMs;
        for (Step step : steps) {
            shortStops &= step.atStart && step.clockMs - beforeMs <= DELAY_MS;
            beforeMs = step.clockMs;
        }
        return new Status.Gap(
                clockMs() - trustedMs, Math.max(0, steps.getLast().dueMs - uptimeMs), shortStops);
    }

    private TrustedTime observe(long offsetMs, long uptimeMs, boolean atStart) {
        long stepMs = offsetMs - clockMs();
        if (stepMs >= -TOLERANCE_MS && stepMs <= (atStart ? SHORT_STOP_MS : TOLERANCE_MS)) {
            return moved(stepMs, 0);
        }
        if (Math.abs(offsetMs - trustedMs) <= TOLERANCE_MS) {
            return of(offsetMs);
        }
        Step fresh = new Step(offsetMs, uptimeMs + DELAY_MS, atStart);
        if (offsetMs < trustedMs) {
            // A slow clock also advances during a stop, which must not restart the wait.
            Step back =
                    isBehind() && stepMs > 0
                            ? new Step(offsetMs, steps.getFirst().dueMs, atStart)
                            : fresh;
            return new TrustedTime(trustedMs, isBehind() ? datingMs : clockMs(), List.of(back));
        }
        List<Step> ahead = new ArrayList<>();
        for (Step step : isBehind() ? List.<Step>of() : steps) {
            if (step.clockMs >= offsetMs - TOLERANCE_MS) {
                // The clock has been at least this far ahead since that step.
                fresh = new Step(offsetMs, step.dueMs, step.atStart);
                break;
            }
            ahead.add(step);
        }
        if (ahead.size() >= MAX_STEPS) {
            boolean replacedAtStart = ahead.remove(ahead.size() - 1).atStart;
            fresh = new Step(offsetMs, fresh.dueMs, fresh.atStart && replacedAtStart);
        }
        ahead.add(fresh);
        return new TrustedTime(trustedMs, trustedMs, ahead);
    }

    private TrustedTime trusting(long offsetMs) {
        return isCurrent(offsetMs)
                ? of(clockMs())
                : new TrustedTime(
                        offsetMs,
                        offsetMs,
                        steps.stream().filter(step -> step.clockMs > offsetMs).toList());
    }

    private TrustedTime moved(long clockByMs, long dueByMs) {
        return new TrustedTime(
                trustedMs + clockByMs,
                datingMs + clockByMs,
                steps.stream()
                        .map(step ->
                                new Step(
                                        step.clockMs + clockByMs,
                                        step.dueMs + dueByMs,
                                        step.atStart))
                        .toList());
    }

    /** The clock at the last reading. */
    private long clockMs() {
        return steps.isEmpty() ? trustedMs : steps.getLast().clockMs;
    }

    private boolean isBehind() {
        return clockMs() < trustedMs;
    }
}
