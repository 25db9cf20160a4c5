package io.mlog.partitions;

import static io.mlog.partitions.CommittedReader.readCommitted;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.image.KeptTransactions;
import io.mlog.core.metadata.image.KeptTransactions.Outcome;
import io.mlog.core.metadata.image.RemoteLog;
import io.mlog.core.replication.PartitionView;
import io.mlog.core.transaction.TransactionVersion;
import io.mlog.fixtures.ManualTimer;
import io.mlog.model.Acks;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What an undeleted partition makes of the producers and records from before. */
final class UndeletionTest {
    private static final int RETURNED = 5;

    private final ManualTimer time = new ManualTimer();
    private final Node node = new Node(1, time);

    @BeforeEach
    void leadBeforeTheDeletion() {
        lead(1);
    }

    @AfterEach
    void end() {
        node.close();
    }

    private void lead(int epoch) {
        node.partition.apply(
                new PartitionView(
                        1, epoch, epoch, List.of(1), List.of(1), 1, Map.of(1, node.boot)));
        node.flush();
    }

    private void restartUndeleted(int epoch, boolean renamed) {
        restartUndeleted(epoch, new Undeletion(RETURNED, renamed, false, null));
    }

    private void restartUndeleted(int epoch, Undeletion undeletion) {
        node.crash(Crash.PROCESS);
        node.partition.undeleted(undeletion);
        lead(epoch);
    }

    /** Returns the acknowledged offset, or -1. */
    private long produce(int sequence, long timestamp) {
        RecordBatchBuilder builder = new RecordBatchBuilder(128, 1 << 20);
        builder.producer(7, (short) 0, sequence);
        builder.appendValue(timestamp, new byte[1], 0, 1);
        node.produce(Acks.LEADER, builder.build());
        node.flush();
        return node.answer().baseOffset();
    }

    @Test
    void underAnotherNameAFirstBatchIsNoDuplicateButItsRetryIs() {
        produce(0, 77);
        produce(1, 77);
        restartUndeleted(RETURNED, true);
        node.produce(Acks.NONE, "of another producer");
        restartUndeleted(RETURNED + 1, true);

        assertThat(produce(0, 77)).isEqualTo(3);

        restartUndeleted(RETURNED + 2, true);
        assertThat(produce(0, 77)).isEqualTo(3);
        assertThat(produce(1, 77)).isEqualTo(4);
    }

    @Test
    void underTheSameNameARetryIsADuplicateAndSequencesContinue() {
        produce(0, 77);
        produce(1, 78);
        restartUndeleted(RETURNED, false);

        assertThat(produce(1, 78)).isOne();
        assertThat(produce(2, 79)).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 9})
    void underTheSameNameAProducerThatStartsAgainLosesNothing(int earlierBatches) {
        for (int i = 0; i < earlierBatches; i++) {
            produce(i, 77);
        }
        restartUndeleted(RETURNED, false);

        assertThat(produce(0, 99)).isEqualTo(earlierBatches);
    }

    @Test
    void aProducerThatHasContinuedInAnotherTopicOfThatNameIsAcceptedOnARetry() {
        produce(0, 77);
        restartUndeleted(RETURNED, false);

        assertThat(produce(40, 99)).isEqualTo(-1);
        assertThat(produce(40, 99)).isEqualTo(-1);
        assertThat(produce(40, 99)).isOne();
    }

    @Test
    void aBatchThatOvertakesARejectedOneDoesNotEndTheDetectionOfRetries() {
        produce(0, 77);
        produce(1, 78);
        restartUndeleted(RETURNED, false);

        assertThat(produce(3, 80)).isEqualTo(-1);

        assertThat(produce(1, 78)).isOne();
    }

    @Test
    void withoutCoordinatorsOnlyTransactionsFromBeforeTheDeletionAreAborted() {
        new Transactor(7, TransactionVersion.V1).write(node, "committed").commit(node);
        new Transactor(8, TransactionVersion.V1).write(node, "open");

        restartUndeleted(RETURNED, false);
        assertThat(node.partition.lastStableOffset()).isEqualTo(node.logEnd());
        Transactor later = new Transactor(9, TransactionVersion.V1).write(node, "later");
        restartUndeleted(RETURNED + 1, false);
        later.commit(node);

        assertThat(readCommitted(node)).containsExactly("committed", "later");
    }

    @ParameterizedTest
    @CsvSource({"V1, false", "V2, false", "V1, true", "V2, true"})
    void aTransactionWithoutAnOutcomeContinues(TransactionVersion version, boolean renamed) {
        Transactor producer = new Transactor(7, version).write(node, "debit");
        restartUndeleted(RETURNED, new Undeletion(RETURNED, renamed, false, KeptTransactions.NONE));
        assertThat(readCommitted(node)).isEmpty();

        // Clients count sequences by topic name.
        producer.sequence = renamed ? 0 : 1;
        producer.write(node, "credit").commit(node);

        assertThat(readCommitted(node)).containsExactly("debit", "credit");
    }

    @Test
    void anOutcomeEndsOnlyTheTransactionThatWasOpenAtItsDeletion() {
        Transactor producer = new Transactor(7, TransactionVersion.V1).write(node, "committed");
        new Transactor(8, TransactionVersion.V1).write(node, "aborted");
        KeptTransactions first =
                KeptTransactions.NONE.with(new Outcome(7, 1, true)).with(new Outcome(8, 1, false));
        restartUndeleted(RETURNED, new Undeletion(RETURNED, false, false, first));
        assertThat(node.partition.lastStableOffset()).isEqualTo(node.logEnd());

        producer.write(node, "open at the second deletion");
        KeptTransactions second = first.with(new Outcome(7, RETURNED, false));
        restartUndeleted(RETURNED + 1, new Undeletion(RETURNED + 1, false, false, second));

        assertThat(node.partition.lastStableOffset()).isEqualTo(node.logEnd());
        assertThat(readCommitted(node)).containsExactly("committed");
    }

    @Test
    void anIncompleteLogGetsNoCommitThatMayBelongToALaterTransaction() {
        new Transactor(7, TransactionVersion.V1).write(node, "its abort marker is lost");
        var transactions =
                new KeptTransactions(Map.of(0, RETURNED), List.of(new Outcome(7, 1, true)));

        restartUndeleted(RETURNED, new Undeletion(RETURNED, false, false, transactions));

        assertThat(node.partition.lastStableOffset()).isEqualTo(node.logEnd());
        assertThat(readCommitted(node)).isEmpty();
    }

    @Test
    void anIncompleteLogSkipsTheOffsetsThatItMayHaveLostOnce() {
        node.produce(Acks.NONE, "kept");
        var transactions = new KeptTransactions(Map.of(0, RETURNED), List.of());

        restartUndeleted(RETURNED, new Undeletion(RETURNED, false, false, transactions));
        assertThat(node.logEnd()).isEqualTo(1 + RemoteLog.GAP_OFFSETS);

        restartUndeleted(RETURNED + 1, new Undeletion(RETURNED, false, false, transactions));
        assertThat(node.logEnd()).isEqualTo(1 + RemoteLog.GAP_OFFSETS);
    }

    @Test
    void aLogThatWasIncompleteAtAnEarlierUndeletionSkipsNoOffsets() {
        node.produce(Acks.NONE, "kept");
        var transactions = new KeptTransactions(Map.of(0, 1), List.of());

        restartUndeleted(RETURNED, new Undeletion(RETURNED, false, false, transactions));

        assertThat(node.logEnd()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyAFollowerThatMissedTheDeletionSavesRecordsAboveItsHighWatermark(boolean missed)
            throws IOException {
        try (Node follower = new Node(2, time).image(2, 1, 1, 2, 1, 2)) {
            follower.produce(Acks.NONE, "only here");
            follower.flush();
            follower.partition.undeleted(new Undeletion(RETURNED, false, missed, null));
            node.image(1, RETURNED, RETURNED, 1, 1);

            follower.image(1, RETURNED, RETURNED, 1, 1).catchUpWith(node);

            assertThat(follower.log()).isEmpty();
            assertThat(follower.savedFiles()).hasSize(missed ? 1 : 0);
        }
    }
}
