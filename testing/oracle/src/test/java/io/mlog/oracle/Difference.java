package io.mlog.oracle;

import io.mlog.core.transaction.TransactionState;
import io.mlog.core.transaction.TransactionVersion;
import io.mlog.core.transaction.TransactionalProducer;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.transaction.TransactionMetadata;

/**
 * Where we differ from Kafka on purpose. Each is told by Kafka's state and by what both sides did,
 * is counted, and is undone, so that the history goes on. One that no longer happens fails the
 * test.
 */
enum Difference {
    /**
     * An init with a stale epoch while a transaction is ongoing. Kafka looks at the epoch only
     * after it has aborted, so a fenced producer takes its successor with it. We refuse at once.
     */
    STALE_INIT_ABORTS,

    /**
     * The init that led to epoch 32766 is repeated. Kafka answers UNKNOWN_SERVER_ERROR, which ends
     * the producer. We give the epoch again, as at any other.
     */
    REPEATED_INIT_AT_LAST_EPOCH,

    /** Any other stale init at epoch 32766: UNKNOWN_SERVER_ERROR again, where we say fenced. */
    STALE_INIT_AT_LAST_EPOCH,

    /**
     * An end of version 2 with the epoch before, after a successor has ended a transaction in
     * version 1. Kafka takes it for a repeat, and so gives the successor's epoch to a fenced
     * producer.
     */
    END_AFTER_A_SUCCESSOR,

    /**
     * Kafka shows an id with epoch -1 before its first record is committed, and keeps it until it
     * expires when the append fails. We know no id that has no record.
     */
    ID_WITHOUT_A_RECORD;

    static Optional<Difference> of(
            Event.Init init, TransactionMetadata known, Effect ours, Effect kafkas) {
        TransactionalProducer asker = init.asker();
        if (asker.producerId() != known.producerId() || asker.epoch() == known.producerEpoch()) {
            return Optional.empty();
        }
        if (writes(kafkas, TransactionState.PREPARE_ABORT, known.producerEpoch() + 1)) {
            return STALE_INIT_ABORTS.when(answers(ours, Errors.PRODUCER_FENCED));
        }
        if (!known.isProducerEpochExhausted() || !answers(kafkas, Errors.UNKNOWN_SERVER_ERROR)) {
            return Optional.empty();
        }
        return asker.epoch() == known.lastProducerEpoch()
                ? REPEATED_INIT_AT_LAST_EPOCH.when(
                        writes(ours, TransactionState.EMPTY, known.producerEpoch()))
                : STALE_INIT_AT_LAST_EPOCH.when(answers(ours, Errors.PRODUCER_FENCED));
    }

    static Optional<Difference> of(
            Event.End end, TransactionMetadata known, Effect ours, Effect kafkas) {
        return END_AFTER_A_SUCCESSOR.when(
                end.version() == TransactionVersion.V2
                        && end.asker().epoch() != known.producerEpoch()
                        && !known.clientTransactionVersion().supportsEpochBump()
                        && answers(ours, Errors.PRODUCER_FENCED)
                        && (answers(kafkas, Errors.NONE)
                                || answers(kafkas, Errors.INVALID_TXN_STATE)));
    }

    private Optional<Difference> when(boolean holds) {
        return holds ? Optional.of(this) : Optional.empty();
    }

    private static boolean answers(Effect effect, Errors error) {
        return effect instanceof Effect.Answer answer && answer.error() == error;
    }

    private static boolean writes(Effect effect, TransactionState state, int epoch) {
        return effect instanceof Effect.Append append
                && append.transaction()
                        .filter(next -> next.state() == state && next.epoch() == epoch)
                        .isPresent();
    }
}
