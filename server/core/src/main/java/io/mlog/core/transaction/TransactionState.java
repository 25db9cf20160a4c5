package io.mlog.core.transaction;

/**
 * Where a transactional id stands.
 *
 * <pre>
 * from               by                                   to
 * unknown            init                                 EMPTY
 * EMPTY, COMPLETE_*  init                                 EMPTY
 *                    add                                  ONGOING
 *                    abort of version 2                   PREPARE_ABORT
 *                    expiry                               unknown
 * ONGOING            add                                  ONGOING
 *                    commit                               PREPARE_COMMIT
 *                    abort, init, time-out, an operator   PREPARE_ABORT
 * PREPARE_*          all markers are written              COMPLETE_*
 * </pre>
 */
public enum TransactionState {
    EMPTY("Empty"),
    ONGOING("Ongoing"),
    PREPARE_COMMIT("PrepareCommit"),
    PREPARE_ABORT("PrepareAbort"),
    COMPLETE_COMMIT("CompleteCommit"),
    COMPLETE_ABORT("CompleteAbort");

    private final String kafkaName;

    TransactionState(String kafkaName) {
        this.kafkaName = kafkaName;
    }

    /** The name in ListTransactions and DescribeTransactions. */
    public String kafkaName() {
        return kafkaName;
    }

    /** Whether the outcome is decided, and its markers are still to be written. */
    public boolean isPrepared() {
        return this == PREPARE_COMMIT || this == PREPARE_ABORT;
    }

    /** Whether the outcome is decided, and every partition has its marker. */
    public boolean isComplete() {
        return this == COMPLETE_COMMIT || this == COMPLETE_ABORT;
    }

    /** Whether readers may be waiting for the transaction. */
    public boolean isOpen() {
        return this == ONGOING || isPrepared();
    }
}
