package io.mlog.core.transaction;

import java.util.function.LongFunction;

/** At most one unused producer id, for a new transactional id or one whose epochs have run out. */
final class SpareProducerId {
    private long spare = Transaction.NONE;
    private long firstUsable;

    void retireBelow(long producerId) {
        firstUsable = Math.max(firstUsable, producerId);
    }

    boolean isRetired(long producerId) {
        return producerId < firstUsable;
    }

    void supply(long producerId) {
        if (producerId < 0) {
            throw new IllegalArgumentException("producer id " + producerId + " is negative");
        }
        spare = producerId;
    }

    /** Gives the id away for good, or asks for one. */
    Step spend(LongFunction<Step> use) {
        if (spare == Transaction.NONE || isRetired(spare)) {
            return new Step.NeedsProducerId();
        }
        long producerId = spare;
        spare = Transaction.NONE;
        return use.apply(producerId);
    }
}
