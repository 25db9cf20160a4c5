package io.mlog.core.transaction;

import static io.mlog.core.transaction.Coordinator.ID;
import static io.mlog.core.transaction.Coordinator.ORDERS;
import static io.mlog.core.transaction.Coordinator.told;
import static io.mlog.core.transaction.TransactionVersion.V1;
import static io.mlog.core.transaction.TransactionVersion.V2;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.ErrorCode;
import io.mlog.model.TopicPartition;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One request to an id of producer 7, at epoch 5 unless a column says otherwise. */
final class TransactionRulesTest {
    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    EMPTY,               5, -1,    -1, EMPTY 7/6 > 7/6
                    COMPLETE_COMMIT,     5,  7,     5, EMPTY 7/6 > 7/6
                    COMPLETE_ABORT,      5,  7,     4, EMPTY 7/5 > 7/5
                    EMPTY,               5,  7,     3, PRODUCER_FENCED
                    EMPTY,               5,  7,     6, PRODUCER_FENCED
                    EMPTY,               5,  8,     5, PRODUCER_FENCED
                    EMPTY,               5,  8,     4, PRODUCER_FENCED
                    EMPTY,               5,  7,    -1, INVALID_REQUEST
                    EMPTY,               5, -1,     5, INVALID_REQUEST
                    ONGOING,             5, -1,    -1, PREPARE_ABORT 7/6 > CONCURRENT_TRANSACTIONS
                    ONGOING,             5,  7,     5, PREPARE_ABORT 7/6 > CONCURRENT_TRANSACTIONS
                    ONGOING,             5,  7,     4, PRODUCER_FENCED
                    PREPARE_COMMIT,      5, -1,    -1, CONCURRENT_TRANSACTIONS
                    PREPARE_ABORT,       5,  8,     0, CONCURRENT_TRANSACTIONS
                    EMPTY,           32765, -1,    -1, EMPTY 7/32766 > 7/32766
                    EMPTY,           32766, -1,    -1, EMPTY 100/0 > 100/0
                    EMPTY,           32766,  7, 32766, EMPTY 100/0 > 100/0
                    EMPTY,           32766,  7, 32765, EMPTY 7/32766 > 7/32766
                    EMPTY,           32766,  7, 32764, PRODUCER_FENCED
                    """)
    void initGivesAnEpochOnlyToANewProducerOrTheLatest(
            TransactionState state, int present, long producerId, int epoch, String expected) {
        assertThat(told(Coordinator.in(state, present).init(producerId, epoch)))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    EMPTY,           7, 5, orders, ONGOING 7/5 > 7/5,       TRANSACTION_ABORTABLE
                    COMPLETE_COMMIT, 7, 5, orders, ONGOING 7/5 > 7/5,       TRANSACTION_ABORTABLE
                    COMPLETE_ABORT,  7, 5, orders, ONGOING 7/5 > 7/5,       TRANSACTION_ABORTABLE
                    ONGOING,         7, 5, orders, 7/5,                     7/5
                    ONGOING,         7, 5, bills,  ONGOING 7/5 > 7/5,       TRANSACTION_ABORTABLE
                    ONGOING,         7, 4, orders, PRODUCER_FENCED,         PRODUCER_FENCED
                    ONGOING,         7, 6, orders, PRODUCER_FENCED,         PRODUCER_FENCED
                    PREPARE_COMMIT,  7, 5, orders, CONCURRENT_TRANSACTIONS, CONCURRENT_TRANSACTIONS
                    PREPARE_ABORT,   7, 4, orders, CONCURRENT_TRANSACTIONS, PRODUCER_FENCED
                    ONGOING, 8, 4, orders, INVALID_PRODUCER_ID_MAPPING, INVALID_PRODUCER_ID_MAPPING
                    """)
    void onlyThePresentProducerAddsAndIsVerified(
            TransactionState state,
            long producerId,
            int epoch,
            String topic,
            String added,
            String verified) {
        var partition = new TopicPartition(topic, 0);
        assertThat(told(Coordinator.in(state, 5).add(producerId, epoch, partition)))
                .isEqualTo(added);
        assertThat(told(Coordinator.in(state, 5).verify(producerId, epoch, partition)))
                .isEqualTo(verified);
    }

    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    V1, ONGOING,         5, PREPARE_COMMIT 7/5 > 7/5, PREPARE_ABORT 7/5 > 7/5
                    V1, ONGOING,         4, PRODUCER_FENCED,          PRODUCER_FENCED
                    V1, ONGOING,         6, PRODUCER_FENCED,          PRODUCER_FENCED
                    V1, PREPARE_COMMIT,  5, CONCURRENT_TRANSACTIONS,  CONCURRENT_TRANSACTIONS
                    V1, PREPARE_ABORT,   4, PRODUCER_FENCED,          PRODUCER_FENCED
                    V1, COMPLETE_COMMIT, 5, 7/5,                      INVALID_TXN_STATE
                    V1, COMPLETE_ABORT,  5, INVALID_TXN_STATE,        7/5
                    V1, EMPTY,           5, INVALID_TXN_STATE,        INVALID_TXN_STATE
                    V2, ONGOING,         5, PREPARE_COMMIT 7/6 > 7/6, PREPARE_ABORT 7/6 > 7/6
                    V2, ONGOING,         4, PRODUCER_FENCED,          PRODUCER_FENCED
                    V2, ONGOING,         6, PRODUCER_FENCED,          PRODUCER_FENCED
                    V2, PREPARE_COMMIT,  4, CONCURRENT_TRANSACTIONS,  CONCURRENT_TRANSACTIONS
                    V2, PREPARE_ABORT,   5, CONCURRENT_TRANSACTIONS,  CONCURRENT_TRANSACTIONS
                    V2, COMPLETE_COMMIT, 3, PRODUCER_FENCED,          PRODUCER_FENCED
                    V2, COMPLETE_COMMIT, 4, 7/5,                      INVALID_TXN_STATE
                    V2, COMPLETE_COMMIT, 5, INVALID_TXN_STATE,        PREPARE_ABORT 7/6 > 7/6
                    V2, COMPLETE_ABORT,  4, INVALID_TXN_STATE,        7/5
                    V2, COMPLETE_ABORT,  5, INVALID_TXN_STATE,        PREPARE_ABORT 7/6 > 7/6
                    V2, EMPTY,           4, PRODUCER_FENCED,          PRODUCER_FENCED
                    V2, EMPTY,           5, INVALID_TXN_STATE,        PREPARE_ABORT 7/6 > 7/6
                    """)
    void anEndIsDecidedOnceAndMayBeRepeated(
            TransactionVersion version,
            TransactionState state,
            int epoch,
            String commit,
            String abort) {
        assertThat(told(Coordinator.in(state, 5).end(7, epoch, true, version))).isEqualTo(commit);
        assertThat(told(Coordinator.in(state, 5).end(7, epoch, false, version))).isEqualTo(abort);
    }

    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    EMPTY,           INVALID_TXN_STATE,       INVALID_TXN_STATE
                    ONGOING,         PREPARE_ABORT 7/6 > 7/6, INVALID_TXN_STATE
                    PREPARE_COMMIT,  CONCURRENT_TRANSACTIONS, COMPLETE_COMMIT 7/5 > 7/5
                    PREPARE_ABORT,   CONCURRENT_TRANSACTIONS, COMPLETE_ABORT 7/5 > 7/5
                    COMPLETE_COMMIT, INVALID_TXN_STATE,       INVALID_TXN_STATE
                    COMPLETE_ABORT,  INVALID_TXN_STATE,       INVALID_TXN_STATE
                    """)
    void theCoordinatorAbortsOnlyTheOngoingAndCompletesOnlyThePrepared(
            TransactionState state, String aborted, String completed) {
        assertThat(told(Coordinator.in(state, 5).abort())).isEqualTo(aborted);
        assertThat(told(Coordinator.in(state, 5).complete())).isEqualTo(completed);
    }

    @Test
    void anUnknownIdCanOnlyBeInitialized() {
        var empty = new Coordinator(TransactionLimits.DEFAULTS);
        assertThat(
                        List.of(
                                empty.add(7, 5, ORDERS),
                                empty.verify(7, 5, ORDERS),
                                empty.end(7, 5, true, V1),
                                empty.end(7, 5, false, V2)))
                .map(Coordinator::told)
                .containsOnly("INVALID_PRODUCER_ID_MAPPING");
        assertThat(List.of(empty.abort(), empty.complete()))
                .map(Coordinator::told)
                .containsOnly("TRANSACTIONAL_ID_NOT_FOUND");
        assertThat(told(empty.init(7, 5))).isEqualTo("EMPTY 100/0 > 100/0");
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 900_001})
    void aTimeOutOutOfRangeIsRefusedWithTheRange(int timeoutMs) {
        var refused =
                (Step.Refused)
                        new TransactionMachine(TransactionLimits.DEFAULTS)
                                .init(ID, timeoutMs, -1, (short) -1, 0);
        assertThat(refused.error()).isEqualTo(ErrorCode.INVALID_TRANSACTION_TIMEOUT);
        assertThat(refused.message()).contains("'copy'", timeoutMs + " ms", "between 1 and 900000");
    }

    @Test
    void anIdMustFitItsKey() {
        var empty = new Coordinator(TransactionLimits.DEFAULTS);
        assertThat(told(empty.init(""))).isEqualTo("INVALID_REQUEST");
        assertThat(told(empty.init("ü".repeat(16_384)))).isEqualTo("INVALID_REQUEST");
        assertThat(told(empty.init("u".repeat(32_767)))).isEqualTo("EMPTY 100/0 > 100/0");
    }
}
