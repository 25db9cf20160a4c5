package io.mlog.core.transaction;

/** The version of the transaction protocol that a request speaks (KIP-890). */
public enum TransactionVersion {
    /** The producer adds partitions itself, and keeps its epoch from transaction to transaction. */
    V1,
    /**
     * Leaders add partitions for the producer, and the end of each transaction raises the epoch.
     */
    V2
}
