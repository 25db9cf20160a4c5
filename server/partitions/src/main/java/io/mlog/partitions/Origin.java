package io.mlog.partitions;

/** Who writes a batch, as far as the rules for transactions differ by it. */
enum Origin {
    /**
     * A producer whose sequences go on from one transaction to the next, or that has no
     * transactions.
     */
    PRODUCER,
    /**
     * A producer of version 2 of the protocol: each transaction has an epoch of its own and begins
     * at sequence 0.
     */
    PRODUCER_WITH_FRESH_EPOCHS,
    /** A coordinator, whose batches have no sequences. */
    COORDINATOR,
    /** A coordinator with a marker of version 2, which has the epoch after its transaction's. */
    COORDINATOR_RAISING_EPOCH;

    static Origin ofMarker(boolean raisesEpoch) {
        return raisesEpoch ? COORDINATOR_RAISING_EPOCH : COORDINATOR;
    }

    boolean hasSequences() {
        return this == PRODUCER || this == PRODUCER_WITH_FRESH_EPOCHS;
    }
}
