package io.mlog.schemas.api;

import io.mlog.services.Turns;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * What the earlier turns of one request have found. A decision that parses or compares many
 * versions is abandoned when its turn is over, and is repeated without those steps. Owned by the
 * registry's thread.
 */
public final class Progress {
    private static final long NO_STEP = -1;

    private final Set<Object> passed = new HashSet<>();
    private boolean inTurn;
    private long firstStepMs = NO_STEP;
    private long earlierMs;

    private static final class TurnOver extends RuntimeException {
        TurnOver() {
            super(null, null, false, false);
        }
    }

    /**
     * Empty if the decision needs another turn. Outside this method, a decision runs to its end.
     */
    public Optional<Outcome> turn(Supplier<Outcome> decision) {
        inTurn = true;
        firstStepMs = NO_STEP;
        try {
            return Optional.of(decision.get());
        } catch (TurnOver unfinished) {
            return Optional.empty();
        } finally {
            inTurn = false;
        }
    }

    /**
     * May end the turn, except before its first step. The steps get at least as much time as the
     * work before them, which each turn repeats.
     */
    void beforeStep(long elapsedMs) {
        if (firstStepMs == NO_STEP) {
            firstStepMs = elapsedMs;
        } else if (inTurn && elapsedMs - firstStepMs > Math.max(Turns.TURN_MS, firstStepMs)) {
            earlierMs += elapsedMs - firstStepMs;
            throw new TurnOver();
        }
    }

    /** The time that the steps of earlier turns took. */
    long earlierMs() {
        return earlierMs;
    }

    /** {@code comparison} contains everything on which its result depends. */
    boolean hasPassed(Object comparison) {
        return passed.contains(comparison);
    }

    void pass(Object comparison) {
        passed.add(comparison);
    }
}
