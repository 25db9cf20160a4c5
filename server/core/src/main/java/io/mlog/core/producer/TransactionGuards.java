package io.mlog.core.producer;

import java.util.LinkedHashMap;

/**
 * Lets a producer begin a transaction in a partition only when a marker will end it (KIP-890). The
 * leader puts a guard before it asks the coordinator whether the partition is in the transaction. A
 * marker breaks the guard, since the answer may be about the transaction which that marker has
 * ended.
 *
 * <p>One leadership has one of these; guarded by the partition's lock. Beyond {@value #LIMIT}
 * guards the oldest is broken.
 */
public final class TransactionGuards {
    static final int LIMIT = 10_000;

    private final LinkedHashMap<Long, Guard> guards = new LinkedHashMap<>();

    /** The question about one epoch of one producer. */
    public static final class Guard {
        private final short epoch;
        private final int coordinatorEpoch;
        private int lowestSequence = Integer.MAX_VALUE;
        private volatile boolean confirmed;

        private Guard(short epoch, int coordinatorEpoch) {
            this.epoch = epoch;
            this.coordinatorEpoch = coordinatorEpoch;
        }

        /** Of the producer's last marker: an earlier coordinator does not know of that. */
        public int coordinatorEpoch() {
            return coordinatorEpoch;
        }

        /** The coordinator has the partition in the transaction. Any thread. */
        public void confirm() {
            confirmed = true;
        }

        public boolean isConfirmed() {
            return confirmed;
        }

        /**
         * The first sequence that wanted in: its batch comes again when the question failed, and no
         * later one may overtake it.
         */
        public int lowestSequence() {
            return lowestSequence;
        }
    }

    /** The guard for a batch that would begin a transaction; a new one when there is none. */
    public Guard of(long producerId, short epoch, int baseSequence, int coordinatorEpoch) {
        Guard guard = guards.get(producerId);
        if (guard == null || guard.epoch != epoch) {
            guard = new Guard(epoch, coordinatorEpoch);
            guards.putLast(producerId, guard);
            keep(LIMIT);
        }
        guard.lowestSequence = Math.min(guard.lowestSequence, baseSequence);
        return guard;
    }

    public int size() {
        return guards.size();
    }

    /** Breaks all but the latest {@code most} guards. */
    public void keep(int most) {
        while (guards.size() > most) {
            guards.pollFirstEntry();
        }
    }

    /** The producer's transaction is open in the log, and needs no guard any more. */
    public void opened(long producerId) {
        guards.remove(producerId);
    }

    /**
     * A marker was appended. One that raises the epoch to the guard's ends the transaction before
     * the guard's.
     */
    public void marked(Marker marker) {
        Guard guard = guards.get(marker.producerId());
        if (guard != null && !(marker.raisesEpoch() && marker.epoch() == guard.epoch)) {
            guards.remove(marker.producerId());
        }
    }
}
