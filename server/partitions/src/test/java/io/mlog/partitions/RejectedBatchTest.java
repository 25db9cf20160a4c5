package io.mlog.partitions;

import static io.mlog.model.ErrorCode.NONE;
import static io.mlog.model.ErrorCode.NOT_ENOUGH_REPLICAS;
import static io.mlog.model.ErrorCode.NOT_LEADER;
import static io.mlog.model.ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.transaction.TransactionVersion;
import io.mlog.fixtures.ManualTimer;
import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The batches that an idempotent producer has in flight after one that was rejected. */
final class RejectedBatchTest {
    private final Node leader = new Node(1, new ManualTimer()).image(1, 0, 0, 1, 1);
    private int partitionEpoch;

    @AfterEach
    void end() {
        leader.close();
    }

    @Test
    void laterBatchesAreRetriableForAsLongAsTheRejectedOneIsRetried() {
        assertThat(send(0)).containsOnly(NONE);
        for (int round = 0; round < 10; round++) {
            rejectForSmallIsr(1);
            assertThat(send(2, 3)).containsOnly(NOT_ENOUGH_REPLICAS);
        }

        assertThat(send(1, 2, 3)).containsOnly(NONE);
        assertThat(leader.log()).containsExactly("0=0", "1=1", "2=2", "3=3");
    }

    @Test
    void aProducerThatAbandonsTheRejectedBatchLearnsOfTheGap() {
        send(0);
        rejectForSmallIsr(1);

        assertThat(send(2, 3, 2, 3, 2, 3)).containsOnly(NOT_ENOUGH_REPLICAS);
        assertThat(send(2, 2)).containsOnly(OUT_OF_ORDER_SEQUENCE_NUMBER);

        leader.produce(Acks.LEADER, PartitionFixture.batch(7, 1, 0, "2"));
        assertThat(leader.answer().error()).isEqualTo(NONE);
    }

    @Test
    void theNextLeaderAssumesThatTheMissingBatchWasRejected() {
        send(0);
        leader.image(2, 1, 1, 1, 1, 2);
        assertThat(send(1)).containsOnly(NOT_LEADER);
        leader.image(1, 2, 2, 1, 1);

        assertThat(send(2, 3)).containsOnly(NOT_ENOUGH_REPLICAS);
        assertThat(send(1, 2, 3)).containsOnly(NONE);
        assertThat(send(5)).containsOnly(OUT_OF_ORDER_SEQUENCE_NUMBER);
    }

    @Test
    void laterBatchesAreRetriableAfterTheDiskWasFull() {
        send(0);
        leader.disk.faults().capacityBytes(leader.disk.usedBytes());
        assertThat(send(1)).containsOnly(ErrorCode.DISK_FULL);

        assertThat(send(2)).containsOnly(NOT_ENOUGH_REPLICAS);
    }

    @Test
    void aBatchThatIsCorruptedOnTheWayIsRetriedLikeAnyOther() {
        send(0);
        ByteBuffer corrupt = PartitionFixture.batch(7, 0, 1, "1");
        corrupt.put(67, (byte) (corrupt.get(67) ^ 1));
        leader.produce(Acks.LEADER, corrupt);
        assertThat(leader.answer().error()).isEqualTo(ErrorCode.CORRUPT_MESSAGE);

        assertThat(send(2)).containsOnly(NOT_ENOUGH_REPLICAS);
    }

    @Test
    void aRejectionOutsideThePartitionCountsUntilTheBatchesInFlightAreAppended() {
        send(0);
        leader.records.rejected(List.of(Node.ORDERS));

        assertThat(send(1, 2, 3, 4)).containsOnly(NONE);
        assertThat(send(6)).containsOnly(NOT_ENOUGH_REPLICAS);
        assertThat(send(5, 7)).containsExactly(NONE, OUT_OF_ORDER_SEQUENCE_NUMBER);
    }

    @Test
    void theSecondBatchOfAnUnknownProducerDoesNotOvertakeAFirstThatIsRejectedTwice() {
        for (int round = 0; round < 2; round++) {
            rejectForSmallIsr(0);
            assertThat(send(1)).containsOnly(NOT_ENOUGH_REPLICAS);
        }

        assertThat(send(0, 1)).containsOnly(NONE);
    }

    /** After a final error, Kafka's Java producer renumbers its batches in the next epoch. */
    @Test
    void aRenumberedBatchDoesNotOvertakeTheOneBeforeIt() {
        assertThat(send(1)).containsOnly(NOT_ENOUGH_REPLICAS);

        leader.produce(Acks.LEADER, PartitionFixture.batch(7, 1, 1, "third"));
        assertThat(leader.answer().error()).isEqualTo(NOT_ENOUGH_REPLICAS);

        leader.produce(Acks.LEADER, PartitionFixture.batch(7, 1, 0, "second"));
        leader.produce(Acks.LEADER, PartitionFixture.batch(7, 1, 1, "third"));
        assertThat(leader.log()).containsExactly("0=second", "1=third");
    }

    @ParameterizedTest
    @EnumSource(names = {"V1", "V2"})
    void aTransactionWaitsForABatchThatTheCoordinatorCouldNotConfirm(TransactionVersion version) {
        Transactor producer = new Transactor(7, version);
        producer.write(leader, "earlier").commit(leader);
        int first = producer.sequence;
        producer.send(leader, "first");
        leader.questions
                .removeFirst()
                .completeExceptionally(new MlogException(NOT_ENOUGH_REPLICAS, "no coordinator"));
        leader.answer();

        producer.send(leader, "second");

        assertThat(leader.answer().error()).isEqualTo(NOT_ENOUGH_REPLICAS);
        producer.sequence = first;
        producer.write(leader, "first").write(leader, "second");
    }

    @ParameterizedTest
    @EnumSource(names = {"V1", "V2"})
    void aTransactionDoesNotBeginAfterABatchThatWentToAnotherBroker(TransactionVersion version) {
        Transactor producer = new Transactor(7, version);
        producer.sequence = 1;
        producer.send(leader, "second");
        leader.questions.removeFirst().complete(null);

        assertThat(leader.answer().error()).isEqualTo(NOT_ENOUGH_REPLICAS);
        producer.sequence = 0;
        producer.write(leader, "first").write(leader, "second");
    }

    private void rejectForSmallIsr(int sequence) {
        leader.image(1, 0, ++partitionEpoch, 2, 1);
        leader.produce(Acks.ALL, PartitionFixture.batch(7, 0, sequence, "rejected"));
        assertThat(leader.answer().message()).contains("min");
        leader.image(1, 0, ++partitionEpoch, 1, 1);
    }

    private List<ErrorCode> send(int... sequences) {
        return IntStream.of(sequences)
                .mapToObj(sequence -> {
                    leader.produce(
                            Acks.LEADER, PartitionFixture.batch(7, 0, sequence, "" + sequence));
                    return leader.answer().error();
                })
                .toList();
    }
}
