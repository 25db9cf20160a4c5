package io.mlog.schemas.api;

import io.mlog.schemas.state.Version;
import io.mlog.services.runtime.Turns;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the earlier turns of one request have found. A decision that parses or compares many
 * versions is abandoned when its turn is over, and is repeated without those steps. Owned by the
 * registry's thread.
 */
public final class Progress {
    private static final long NO_STEP = -1;

    private final BitSet passed = new BitSet();
    private @Nullable Object terms;
    private int versionCount;
    private int versionsHash;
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

    /**
     * The indexes of the versions that have passed, which the caller extends. Many requests may
     * wait for a turn, so a version takes only a bit. Any change except a further version clears
     * them.
     *
     * @param newTerms everything else on which the results depend
     */
    BitSet passed(List<Version> versions, Object newTerms) {
        if (!newTerms.equals(terms)
                || versions.size() < versionCount
                || versions.subList(0, versionCount).hashCode() != versionsHash) {
            passed.clear();
        }
        terms = newTerms;
        versionCount = versions.size();
        versionsHash = versions.hashCode();
        return passed;
    }
}
