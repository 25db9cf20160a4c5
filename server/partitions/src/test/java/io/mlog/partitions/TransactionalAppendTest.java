package io.mlog.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.transaction.TransactionVersion;
import io.mlog.fixtures.ManualTimer;
import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.records.RecordBatchBuilder;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a leader lets into its log. */
final class TransactionalAppendTest {
    private final Node leader = new Node(1, new ManualTimer()).image(1, 0, 0, 1, 1);
    private final Transactor old = new Transactor(7, TransactionVersion.V1);
    private final Transactor modern = new Transactor(8, TransactionVersion.V2);

    @AfterEach
    void end() {
        leader.close();
    }

    @Test
    void batchesWaitInTheirOrderForOneQuestion() {
        old.send(leader, "a");
        old.send(leader, "b");
        assertThat(leader.logEnd()).isZero();

        agree();
        old.send(leader, "c");

        assertThat(leader.log()).containsExactly("0=a", "1=b", "2=c");
        assertThat(leader.questions).isEmpty();
    }

    @Test
    void anAnswerThatAMarkerHasOvertakenOpensNoTransaction() {
        old.send(leader, "late");
        old.abort(leader);

        agree();
        refuse(ErrorCode.TRANSACTION_ABORTABLE);

        assertThat(leader.answer().error()).isEqualTo(ErrorCode.TRANSACTION_ABORTABLE);
        assertThat(leader.logEnd()).isEqualTo(1);
    }

    @Test
    void anAnswerFromAnEarlierLeadershipOpensNoTransaction() {
        old.send(leader, "late");
        leader.image(1, 2, 2, 1, 1);

        agree();

        assertThat(leader.logEnd()).isZero();
        assertThat(leader.questions).hasSize(1);
    }

    @Test
    void theMarkerOfTheTransactionBeforeDoesNotDisturbTheNextEpoch() {
        modern.write(leader, "a");
        modern.epoch++;
        modern.sequence = 0;
        modern.send(leader, "b");

        modern.mark(leader, true);
        agree();

        assertThat(leader.answer().baseOffset()).isEqualTo(2);
    }

    @Test
    void aLaterBatchDoesNotOvertakeOneWhoseQuestionFailed() {
        old.sequence = 40;
        old.send(leader, "first");
        refuse(ErrorCode.NOT_ENOUGH_REPLICAS);
        leader.answer();

        old.send(leader, "second");
        agree();

        assertThat(leader.answer().error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
        old.sequence = 40;
        old.write(leader, "first").write(leader, "second");
    }

    @Test
    void aTransactionOfVersion2BeginsAtSequenceZero() {
        modern.sequence = 1;
        modern.send(leader, "second");
        agree();
        for (int retry = 0; retry < 3; retry++) {
            assertThat(leader.answer().error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
            modern.sequence = 1;
            modern.send(leader, "second");
        }

        assertThat(leader.answer().error()).isEqualTo(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
    }

    @Test
    void aRepetitionAndAnOldEpochAreAnsweredWithoutAQuestion() {
        old.write(leader, "a").commit(leader);
        modern.write(leader, "b").abort(leader);
        old.sequence = 0;
        modern.epoch = 0;

        old.send(leader, "a");
        assertThat(leader.answer().baseOffset()).isZero();
        modern.send(leader, "c");
        assertThat(leader.answer().error()).isEqualTo(ErrorCode.INVALID_PRODUCER_EPOCH);
    }

    @Test
    void aBatchJoinsNoOpenTransactionWithoutATransactionalId() {
        old.write(leader, "a");
        RecordBatchBuilder batch = new RecordBatchBuilder(128, 1 << 20);
        batch.producer(7, (short) 0, 1);
        batch.transactional();
        batch.append(leader.time.millis(), null, null, List.of());
        leader.produce(Acks.LEADER, batch.build());
        assertThat(leader.answer().error()).isEqualTo(ErrorCode.INVALID_RECORD);
    }

    @Test
    void aPlainBatchWithinATransactionIsRefused() {
        old.write(leader, "a");

        leader.produce(Acks.LEADER, PartitionFixture.batch(7, 0, 1, "b"));

        assertThat(leader.answer().error()).isEqualTo(ErrorCode.INVALID_TXN_STATE);
    }

    @Test
    void aRepeatedMarkerPassesUntilTheNextTransactionHasBegun() {
        modern.write(leader, "a").commit(leader);
        assertThat(modern.mark(leader, true)).isEqualTo(ErrorCode.NONE);

        modern.write(leader, "b");

        assertThat(modern.mark(leader, true)).isEqualTo(ErrorCode.INVALID_PRODUCER_EPOCH);
    }

    @Test
    void anEarlierCoordinatorIsFenced() {
        old.coordinatorEpoch = 5;
        old.commit(leader);
        old.coordinatorEpoch = 4;

        assertThat(old.mark(leader, false)).isEqualTo(ErrorCode.TRANSACTION_COORDINATOR_FENCED);
    }

    @Test
    void batchesBeyondTheMemoryForWaitingAreSentAgain() {
        int fitting = HeldBatches.MOST_BYTES >> 19;
        for (int i = 0; i <= fitting; i++) {
            old.send(leader, "x".repeat(1 << 19));
        }
        assertThat(leader.answer().error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);

        refuse(ErrorCode.NOT_ENOUGH_REPLICAS);

        assertThat(leader.produced).hasSize(fitting);
        leader.produced.clear();
        modern.write(leader, "there is room again");
    }

    private void agree() {
        leader.questions.removeFirst().complete(null);
    }

    private void refuse(ErrorCode error) {
        leader.questions
                .removeFirst()
                .completeExceptionally(new MlogException(error, "refused by the test"));
    }
}
