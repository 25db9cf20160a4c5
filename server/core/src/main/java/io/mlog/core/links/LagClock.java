package io.mlog.core.links;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Measures the lag of a linked partition in time: how long ago the source ended where the copy ends
 * now. A first copy counts from its start. The result is an upper bound, and needs no record
 * timestamps. Guarded by its owner.
 */
public final class LagClock {
    private static final int MAX_SAMPLES = 16;

    /** Samples are this fraction of the lag apart, which is also the precision. */
    private static final int SAMPLES_PER_LAG = 8;

    private record Sample(long atMs, long sourceEnd) {}

    private final Deque<Sample> unreached = new ArrayDeque<>(1);
    private long completeAtMs;

    /** The copy has everything that the source had at {@code completeAtMs}, or began then. */
    public LagClock(long completeAtMs) {
        this.completeAtMs = completeAtMs;
    }

    /** A request that was sent at {@code atMs} has returned {@code sourceEnd}. */
    public void observed(long atMs, long sourceEnd, long logEnd) {
        while (!unreached.isEmpty() && unreached.getFirst().sourceEnd <= logEnd) {
            completeAtMs = unreached.removeFirst().atMs;
        }
        if (logEnd >= sourceEnd) {
            unreached.clear();
            completeAtMs = atMs;
        } else if (unreached.isEmpty()
                || atMs - unreached.getLast().atMs > lagMs(atMs) / SAMPLES_PER_LAG) {
            if (unreached.size() == MAX_SAMPLES) {
                unreached.removeFirst();
            }
            unreached.addLast(new Sample(atMs, sourceEnd));
        }
    }

    public long lagMs(long nowMs) {
        return Math.max(0, nowMs - completeAtMs);
    }
}
