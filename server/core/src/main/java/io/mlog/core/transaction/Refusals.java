package io.mlog.core.transaction;

import io.mlog.model.ErrorCode;
import io.mlog.model.TopicPartition;

/** Every way in which the coordinator says no: the code for clients, the words for people. */
final class Refusals {
    private Refusals() {}

    static Step idLength(int bytes) {
        return new Step.Refused(
                ErrorCode.INVALID_REQUEST,
                "the transactional id has "
                        + bytes
                        + " bytes; use 1 to "
                        + TransactionRecords.MAX_ID_BYTES);
    }

    static Step halfNamed(TransactionalProducer asker) {
        return about(
                asker.transactionalId(),
                ErrorCode.INVALID_REQUEST,
                "was sent with "
                        + name(asker)
                        + "; set both the producer id and the epoch, or use -1 for both");
    }

    static Step timeout(String id, int timeoutMs, int maxTimeoutMs) {
        return about(
                id,
                ErrorCode.INVALID_TRANSACTION_TIMEOUT,
                "requests a timeout of "
                        + timeoutMs
                        + " ms; set transaction.timeout.ms between 1 and "
                        + maxTimeoutMs);
    }

    static Step full(String id, long limitBytes) {
        return noMemory(
                "the new transactional id '" + id + "'", limitBytes, "reuse transactional ids");
    }

    static Step tooManyOpen(String what, String id, long limitBytes) {
        return noMemory(what + " of '" + id + "'", limitBytes, "keep fewer transactions open");
    }

    /** After this code the Java client and librdkafka look for the coordinator and retry. */
    private static Step noMemory(String what, long limitBytes, String remedy) {
        return new Step.Refused(
                ErrorCode.COORDINATOR_NOT_AVAILABLE,
                "%s is rejected because the memory limit of %d bytes for the transactional ids in one partition of __transaction_state is reached: %s, or raise MLOG_HEAP on every broker"
                        .formatted(what, limitBytes, remedy));
    }

    static Step notFound(String id) {
        return about(id, ErrorCode.TRANSACTIONAL_ID_NOT_FOUND, "is unknown or has expired");
    }

    static Step unmapped(String id) {
        return id.isEmpty()
                ? idLength(0)
                : about(
                        id,
                        ErrorCode.INVALID_PRODUCER_ID_MAPPING,
                        "is unknown or has expired; start a new producer");
    }

    static Step busy(String id) {
        return about(
                id,
                ErrorCode.CONCURRENT_TRANSACTIONS,
                "is still writing its previous state change or its transaction markers; try again");
    }

    /** For an asker whose producer id or epoch is not the present one. */
    static Step stranger(Transaction current, TransactionalProducer asker) {
        return asker.producerId() == current.producerId()
                ? fenced(current, asker)
                : about(
                        current.id(),
                        ErrorCode.INVALID_PRODUCER_ID_MAPPING,
                        owner(current, asker) + "; start a new producer");
    }

    static Step fenced(Transaction current, TransactionalProducer asker) {
        return about(
                current.id(),
                ErrorCode.PRODUCER_FENCED,
                owner(current, asker)
                        + ": a newer producer has fenced this one, or the transaction has timed out");
    }

    static Step notAdded(Transaction current, TopicPartition partition) {
        return about(
                current.id(),
                ErrorCode.TRANSACTION_ABORTABLE,
                "has no open transaction that includes "
                        + partition
                        + "; abort the transaction and begin a new one");
    }

    static Step wrongState(Transaction current, String verb) {
        return about(
                current.id(),
                ErrorCode.INVALID_TXN_STATE,
                "is in state " + current.state().kafkaName() + ": there is nothing to " + verb);
    }

    static Step ended(String id) {
        return about(
                id, ErrorCode.INVALID_TXN_STATE, "was not aborted: this transaction has ended");
    }

    private static String owner(Transaction current, TransactionalProducer asker) {
        return "belongs to "
                + name(current.producerId(), current.epoch())
                + ", not to "
                + name(asker);
    }

    private static String name(TransactionalProducer asker) {
        return name(asker.producerId(), asker.epoch());
    }

    private static String name(long producerId, short epoch) {
        return "producer " + producerId + " epoch " + epoch;
    }

    private static Step about(String id, ErrorCode error, String what) {
        return new Step.Refused(error, "transactional id '" + id + "' " + what);
    }
}
