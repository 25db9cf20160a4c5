package io.mlog.core.transaction;

import static io.mlog.core.transaction.Coordinator.BILLS;
import static io.mlog.core.transaction.Coordinator.ID;
import static io.mlog.core.transaction.Coordinator.ORDERS;
import static io.mlog.core.transaction.Coordinator.TIMEOUT_MS;
import static io.mlog.core.transaction.Coordinator.told;
import static io.mlog.core.transaction.TransactionVersion.V1;
import static io.mlog.core.transaction.TransactionVersion.V2;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Stories of an ongoing transaction of producer 7; most of them once went wrong in Kafka. */
final class TransactionScenariosTest {
    private static final String BUSY = "CONCURRENT_TRANSACTIONS";

    private final Coordinator open = Coordinator.in(TransactionState.ONGOING, 5);
    private final Coordinator last = Coordinator.in(TransactionState.ONGOING, 32766);

    @Test
    void anOperatorAbortsOnlyTheTransactionThatWasShown() {
        open.commit(open.end(7, 5, true, V2));
        open.commit(open.complete());
        assertThat(told(open.machine.abortIfBegunAt(ID, 0, 40))).isEqualTo("INVALID_TXN_STATE");
        open.nowMs = 50;
        open.commit(open.add(7, 6, ORDERS));
        open.machine.supply(100);

        assertThat(told(open.machine.abortIfBegunAt(ID, 0, 60))).isEqualTo("INVALID_TXN_STATE");
        assertThat(told(open.machine.abortIfBegunAt(ID, 50, 60))).startsWith("PREPARE_ABORT");
    }

    /** KAFKA-14402. */
    @Test
    void aLateBatchOfVersion1BeginsNoTransaction() {
        open.commit(open.end(7, 5, false, V1));
        open.commit(open.complete());
        assertThat(told(open.verify(7, 5, ORDERS))).isEqualTo("TRANSACTION_ABORTABLE");
    }

    @Test
    void aLateBatchOfVersion2BeginsNoTransaction() {
        open.commit(open.end(7, 5, false, V2));
        open.commit(open.complete());
        assertThat(told(open.add(7, 5, ORDERS))).isEqualTo("PRODUCER_FENCED");
    }

    /** KAFKA-14904. */
    @Test
    void verifyingNeitherWaitsForAPendingRecordNorBelievesIt() {
        Step pending = open.add(7, 5, BILLS);
        assertThat(told(open.verify(7, 5, ORDERS))).isEqualTo("7/5");
        assertThat(told(open.verify(7, 5, BILLS))).isEqualTo("TRANSACTION_ABORTABLE");
        open.commit(pending);
        assertThat(told(open.verify(7, 5, BILLS))).isEqualTo("7/5");
    }

    /** KAFKA-18575, KAFKA-18654, and at the last epoch KAFKA-18660. */
    @ParameterizedTest
    @CsvSource({"5, 7, 6", "32766, 100, 0"})
    void theNextTransactionWaitsForTheMarkersOfTheLast(int epoch, long nextId, int nextEpoch) {
        var one = Coordinator.in(TransactionState.ONGOING, epoch);
        assertThat(one.commit(one.end(7, epoch, true, V2)))
                .endsWith("> " + nextId + "/" + nextEpoch);
        assertThat(told(one.add(nextId, nextEpoch, BILLS))).isEqualTo(BUSY);
        assertThat(told(one.end(nextId, nextEpoch, false, V2))).isEqualTo(BUSY);
        Step complete = one.complete();
        assertThat(told(one.add(nextId, nextEpoch, BILLS))).isEqualTo(BUSY);
        one.commit(complete);
        one.commit(one.add(nextId, nextEpoch, BILLS));
        assertThat(one.machine.find(ID).orElseThrow().partitions()).containsExactly(BILLS);
    }

    /** KAFKA-19367. */
    @Test
    void aFenceRaisesTheEpochOnceAlsoAfterAFailedAppend() {
        assertThat(told(open.abort())).isEqualTo("PREPARE_ABORT 7/6 > 7/6");
        open.machine.failed(ID);
        assertThat(told(open.verify(7, 5, ORDERS))).isEqualTo("7/5");
        assertThat(told(open.abort())).isEqualTo("PREPARE_ABORT 7/6 > 7/6");
    }

    /** KAFKA-20090. */
    @Test
    void aFenceAtTheLastEpochChangesTheProducerId() {
        assertThat(told(last.machine.abort(ID, 0))).isEqualTo("needs a producer id");
        assertThat(last.commit(last.abort())).isEqualTo("PREPARE_ABORT 7/32767 > 100/0");
        assertThat(last.commit(last.complete())).isEqualTo("COMPLETE_ABORT 100/0 > 100/0");
        assertThat(told(last.end(7, 32766, false, V2))).isEqualTo("100/0");
    }

    @Test
    void aChangeOfProducerIdSurvivesElections() {
        last.commit(last.end(7, 32766, true, V2));
        Coordinator next = last.successor();
        assertThat(next.commit(next.complete())).isEqualTo("COMPLETE_COMMIT 100/0 > 100/0");
        assertThat(told(next.successor().end(7, 32766, true, V2))).isEqualTo("100/0");
    }

    @ParameterizedTest
    @CsvSource({
        "5, -1, -1, 7/7",
        "5, 7, 5, 7/6",
        "32765, -1, -1, 100/0",
        "32765, 7, 32765, 7/32766",
        "32766, -1, -1, 100/1",
        "32766, 7, 32766, 100/0"
    })
    void anInitThatIsAskedAgainAfterEachCommitGetsThrough(
            int present, long producerId, int epoch, String expected) {
        var one = Coordinator.in(TransactionState.ONGOING, present);
        assertThat(one.commit(one.init(producerId, epoch)))
                .startsWith("PREPARE_ABORT")
                .endsWith(BUSY);
        assertThat(told(one.init(producerId, epoch))).isEqualTo(BUSY);
        one.commit(one.complete());
        assertThat(told(one.init(producerId, epoch)))
                .isEqualTo("EMPTY " + expected + " > " + expected);
    }

    @Test
    void aFencedProducerCannotAbortItsSuccessorsTransaction() {
        open.commit(open.init(ID));
        open.commit(open.complete());
        open.commit(open.init(ID));
        open.commit(open.add(7, 7, ORDERS));
        assertThat(told(open.init(7, 5))).isEqualTo("PRODUCER_FENCED");
        assertThat(told(open.end(7, 7, true, V2))).isEqualTo("PREPARE_COMMIT 7/8 > 7/8");
    }

    /** KAFKA-19446. */
    @ParameterizedTest
    @CsvSource({"V1, 5", "V2, 6"})
    void theNextCoordinatorKnowsVersionAndEpochOfTheMarkers(
            TransactionVersion version, short epoch) {
        open.commit(open.end(7, 5, true, version));
        assertThat(open.successor().machine.open())
                .singleElement()
                .returns(version, Transaction::version)
                .returns(epoch, Transaction::epoch)
                .returns(List.of(ORDERS), Transaction::partitions);
    }

    /** KAFKA-9777, KAFKA-10080. */
    @Test
    void completeIsWrittenOnceUnlessItsAppendFails() {
        open.commit(open.end(7, 5, true, V1));
        Step complete = open.complete();
        assertThat(told(open.complete())).isEqualTo(BUSY);
        open.machine.failed(ID);
        assertThat(open.complete()).isEqualTo(complete);
        open.commit(complete);
        assertThat(told(open.complete())).isEqualTo("INVALID_TXN_STATE");
        assertThat(open.machine.open()).isEmpty();
    }

    /** KAFKA-6119, KAFKA-9600. */
    @Test
    void afterATimeOutNothingCommitsAndOnlyVersion2GoesOn() {
        open.commit(open.abort());
        open.commit(open.complete());
        assertThat(told(open.add(7, 5, BILLS))).isEqualTo("PRODUCER_FENCED");
        assertThat(told(open.end(7, 5, true, V1))).isEqualTo("PRODUCER_FENCED");
        assertThat(told(open.end(7, 5, true, V2))).isEqualTo("INVALID_TXN_STATE");
        assertThat(told(open.end(7, 5, false, V1))).isEqualTo("PRODUCER_FENCED");
        assertThat(told(open.end(7, 5, false, V2))).isEqualTo("7/6");
    }

    @Test
    void aTimeOutCountsFromTheStartAndSparesWhatIsBeingCommitted() {
        open.nowMs = TIMEOUT_MS - 1;
        open.commit(open.add(7, 5, BILLS));
        Transaction ongoing = open.machine.find(ID).orElseThrow();
        assertThat(ongoing.leftMs(TIMEOUT_MS)).isZero();
        assertThat(ongoing.leftMs(-1000)).isEqualTo(TIMEOUT_MS);
        Step prepare = open.end(7, 5, true, V2);
        assertThat(told(open.abort())).isEqualTo(BUSY);
        open.commit(prepare);
        assertThat(told(open.abort())).isEqualTo(BUSY);
    }

    /** KAFKA-9307. */
    @Test
    void loadingReplacesAllThatWasKnown() {
        open.add(7, 5, BILLS);
        open.machine.load(ID, null);
        assertThat(open.machine.open()).isEmpty();
        assertThat(told(open.init(ID))).isEqualTo("EMPTY 100/0 > 100/0");
    }

    @Test
    void theCommitOfNoRecordIsABug() {
        assertThatThrownBy(() -> open.machine.committed(ID))
                .hasMessage("'copy' has no pending record");
    }

    @Test
    void aRetiredProducerIdIsReplacedWhenItsProducerRestarts() {
        Coordinator linked = Coordinator.in(TransactionState.COMPLETE_COMMIT, 5);
        linked.machine.supply(8);
        linked.machine.retireProducerIdsBelow(100);

        assertThat(linked.commit(linked.init(7, 5))).isEqualTo("EMPTY 7/6 > 7/6");
        assertThat(linked.commit(linked.init(Coordinator.ID))).isEqualTo("EMPTY 100/0 > 100/0");
        assertThat(linked.commit(linked.init(7, 6))).isEqualTo("PRODUCER_FENCED");
        assertThat(linked.commit(linked.init(Coordinator.ID))).isEqualTo("EMPTY 100/1 > 100/1");
    }
}
