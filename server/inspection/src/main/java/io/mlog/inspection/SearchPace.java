package io.mlog.inspection;

import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Has a search rest as long as it works, so that it takes half a processor at most. The turns are
 * short: a thread that wakes for a client's request may have to wait for the end of one. One
 * thread.
 */
final class SearchPace {
    static final long TURN_NANOS = 100_000;
    static final long LONGEST_REST_NANOS = 50_000_000;

    /** The clock is read after so much, since that is dear beside the test of a small record. */
    static final int LOOK_BYTES = 4096;

    private final LongSupplier nanoTime;
    private final LongConsumer rest;
    private long turnBeganNanos;
    private long bytesSinceLook;

    /**
     * Begins the first turn.
     *
     * @param rest sleeps for so many nanoseconds
     */
    SearchPace(LongSupplier nanoTime, LongConsumer rest) {
        this.nanoTime = nanoTime;
        this.rest = rest;
        this.turnBeganNanos = nanoTime.getAsLong();
    }

    /** Counts what was searched, and rests when the turn is over. */
    void passed(long bytes) {
        bytesSinceLook += bytes;
        if (bytesSinceLook < LOOK_BYTES) {
            return;
        }
        bytesSinceLook = 0;
        long workedNanos = nanoTime.getAsLong() - turnBeganNanos;
        if (workedNanos >= TURN_NANOS) {
            rest.accept(Math.min(workedNanos, LONGEST_REST_NANOS));
            turnBeganNanos = nanoTime.getAsLong();
        }
    }
}
