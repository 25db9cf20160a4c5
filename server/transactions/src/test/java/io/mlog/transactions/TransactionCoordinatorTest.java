package io.mlog.transactions;

import static io.mlog.transactions.CoordinatingBroker.HERE;
import static io.mlog.transactions.CoordinatingBroker.STATE;
import static io.mlog.transactions.CoordinatingBroker.there;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.core.metadata.image.MetadataRecord;
import io.mlog.core.transaction.Transaction;
import io.mlog.core.transaction.TransactionLimits;
import io.mlog.core.transaction.TransactionState;
import io.mlog.core.transaction.TransactionVersion;
import io.mlog.core.transaction.TransactionalProducer;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Principals;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.services.runtime.WakeUps;
import io.mlog.services.transactions.Enlistment;
import io.mlog.services.transactions.MarkerCommand;
import io.mlog.services.transactions.ProducerIdentity;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TransactionCoordinatorTest {
    private static final String ID = "till";
    private static final int TIMEOUT_MS = 60_000;

    private final CoordinatingBroker broker;
    private final TransactionCoordinator coordinator;

    TransactionCoordinatorTest() throws IOException {
        broker = new CoordinatingBroker();
        coordinator = broker.coordinator;
    }

    @BeforeEach
    void initialize() {
        assertThat(init()).isCompletedWithValue(new ProducerIdentity(0, (short) 0));
    }

    @AfterEach
    void end() {
        broker.close();
    }

    @Test
    void nothingIsAnsweredOrMarkedBeforeTheDecisionIsCommitted() {
        add(0, there(0));
        broker.flushes = false;
        CompletableFuture<ProducerIdentity> commit = commit();

        broker.pass(OpenRequests.PATIENCE_MS);

        assertThat(refusal(commit)).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        assertThat(broker.sent).isEmpty();
        broker.flushes = true;
        broker.pass(0);
        markerArrives();
        assertThat(commit()).isCompletedWithValue(new ProducerIdentity(0, (short) 1));
    }

    @Test
    void aCommitWaitsBrieflyForItsMarkersAndTheNextTransactionLonger() {
        add(0, HERE, there(0));
        CompletableFuture<ProducerIdentity> commit = commit();
        assertThat(commit).isNotDone();
        broker.pass(500);
        assertThat(commit).isCompleted();
        assertThat(described().partitions()).containsExactly(there(0));

        CompletableFuture<Void> impatient = add(1, HERE);
        broker.pass(OpenRequests.PATIENCE_MS);
        assertThat(refusal(impatient)).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);

        CompletableFuture<Void> held = add(1, HERE);
        assertThat(held).isNotDone();
        markerArrives();
        assertThat(held).isCompleted();
    }

    @Test
    void aCommitIsNotAcknowledgedBeforeAPartitionWithAKeyIndexHasItsMarker() {
        broker.change(
                new MetadataRecord.ConfigChanged("there", "key.partitioner", "murmur2"),
                new MetadataRecord.ConfigChanged("there", "key.index", "true"));
        add(0, HERE, there(0));
        CompletableFuture<ProducerIdentity> commit = commit();
        broker.pass(500);
        assertThat(refusal(commit)).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);

        CompletableFuture<ProducerIdentity> retry = commit();
        assertThat(retry).isNotDone();
        markerArrives();
        assertThat(retry).isCompletedWithValue(new ProducerIdentity(0, (short) 1));
    }

    @Test
    void aSecondInstanceGetsItsEpochInOneRequestAfterTheAbort() {
        add(0, there(0));

        CompletableFuture<ProducerIdentity> second = init();

        assertThat(second).isNotDone();
        assertThat(markerArrives().commit()).isFalse();
        assertThat(second).isCompletedWithValue(new ProducerIdentity(0, (short) 2));
        assertThat(refusal(commit())).isEqualTo(ErrorCode.PRODUCER_FENCED);
    }

    @Test
    void aTransactionNeedsNoHandOffToTheCoordinatorsThread() {
        int before = broker.handOffs;
        TransactionalProducer producer = new TransactionalProducer(ID, 0, (short) 0);

        WakeUps.after(() -> {
            var _ = coordinator.add(producer, List.of(HERE), TransactionVersion.V2);
        });
        broker.pass(0);
        WakeUps.after(() -> {
            var _ = coordinator.end(producer, true, TransactionVersion.V2);
        });
        broker.pass(0);

        assertThat(broker.handOffs).isEqualTo(before);
        assertThat(described().state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
    }

    @Test
    void manyLeadersThatAskAtOnceCostTwoRecords() {
        long before = broker.partition(STATE).highWatermark();
        List<CompletableFuture<Void>> asked =
                IntStream.range(0, 50)
                        .mapToObj(index ->
                                coordinator.enlist(
                                        new Enlistment(ID, 0, (short) 0, there(index), true)))
                        .toList();

        assertThat(
                        broker.settled(
                                CompletableFuture.allOf(
                                        asked.toArray(CompletableFuture<?>[]::new))))
                .isCompleted();
        assertThat(described().partitions()).hasSize(50);
        assertThat(broker.partition(STATE).highWatermark()).isEqualTo(before + 2);
    }

    @ParameterizedTest
    @ValueSource(longs = {-900_000, 900_000})
    void aTimeOutIsNotMovedByTheTimeOfDay(long jumpMs) {
        add(0, HERE);
        broker.clockAheadMs = jumpMs;

        broker.pass(TIMEOUT_MS - 1000);
        assertThat(described().state()).isEqualTo(TransactionState.ONGOING);
        broker.pass(1000);
        assertThat(described().state()).isEqualTo(TransactionState.COMPLETE_ABORT);
    }

    @Test
    void theNextCoordinatorKeepsTheTimeOut() {
        add(0, HERE);
        broker.pass(TIMEOUT_MS - 1000);

        elect();
        broker.pass(1000);

        assertThat(described().state()).isEqualTo(TransactionState.COMPLETE_ABORT);
    }

    @Test
    void theNextCoordinatorSendsTheMarkersOnceTheDecisionIsCommitted() {
        add(0, there(0));
        broker.flushes = false;
        CompletableFuture<ProducerIdentity> commit = commit();

        elect();

        assertThat(refusal(commit)).isEqualTo(ErrorCode.NOT_COORDINATOR);
        assertThat(broker.sent).isEmpty();
        broker.flushes = true;
        broker.pass(0);
        assertThat(markerArrives().coordinatorEpoch()).isEqualTo(1);
        assertThat(described().state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
    }

    @Test
    void aMarkerIsTriedUntilItsTopicIsDeleted() {
        add(0, there(0));
        commit();
        for (ErrorCode error :
                List.of(
                        ErrorCode.STORAGE_ERROR,
                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                        ErrorCode.NOT_LEADER)) {
            broker.pass(500);
            broker.sent
                    .removeFirst()
                    .answer()
                    .completeExceptionally(new MlogException(error, "not now"));
            assertThat(described().state()).isEqualTo(TransactionState.PREPARE_COMMIT);
        }

        broker.delete("there");
        broker.pass(500);

        assertThat(described().state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
    }

    @Test
    void aLastRecordThatWasRefusedIsWrittenLater() {
        add(0, there(0));
        commit();
        broker.lead(STATE, 0, 2);
        markerArrives();
        assertThat(described().state()).isEqualTo(TransactionState.PREPARE_COMMIT);

        broker.lead(STATE, 0, 1);
        broker.pass(1000);

        assertThat(described().state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
    }

    @Test
    void anIdleIdExpiresForTheNextCoordinatorToo() {
        broker.pass(TransactionLimits.DEFAULTS.idExpirationMs());

        elect();

        assertThat(refusal(broker.settled(coordinator.describe(ID))))
                .isEqualTo(ErrorCode.TRANSACTIONAL_ID_NOT_FOUND);
    }

    @Test
    void unknownPartitionsAndTheCoordinatorsOwnJoinNoTransaction() {
        assertThat(refusal(add(0, there(50)))).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(refusal(add(0, STATE))).isEqualTo(ErrorCode.INVALID_TOPIC);
    }

    @Test
    void aLateCopyOfAMarkerOfVersion1IsNotWrittenAgain() {
        for (long serial : List.of(1L, 2L, 1L, 2L)) {
            assertThat(
                            broker.settled(
                                    broker.context
                                            .markers()
                                            .write(
                                                    new MarkerCommand(
                                                            HERE,
                                                            0,
                                                            (short) 0,
                                                            true,
                                                            0,
                                                            false,
                                                            serial,
                                                            0,
                                                            TopicId.ZERO))))
                    .isCompleted();
        }

        assertThat(broker.partition(HERE).highWatermark()).isEqualTo(2);
    }

    @Test
    void aCopyOfAMarkerWaitsForTheOneUnderWayAndRepeatsOneThatFailed() {
        MarkerWriter markers = broker.context.markers();
        MarkerCommand marker =
                new MarkerCommand(HERE, 0, (short) 0, true, 0, false, 1, 0, TopicId.ZERO);
        broker.lead(HERE, 0, 2);
        assertThat(refusal(markers.write(marker))).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
        broker.lead(HERE, 0, 1);

        assertThat(markers.write(marker)).isNotDone();
        CompletableFuture<Void> copy = markers.write(marker);

        assertThat(copy).isNotDone();
        assertThat(broker.settled(copy)).isCompleted();
        assertThat(broker.partition(HERE).highWatermark()).isEqualTo(1);
    }

    @Test
    void theIdsAndTransactionsOfOneUserLeaveRoomForAnother() {
        broker.memory.smallestInCluster(8 << 20);
        broker.pass(1000);
        List<TransactionalProducer> flood = new ArrayList<>();
        assertThatThrownBy(() ->
                        IntStream.range(0, 5000)
                                .forEach(i -> flood.add(producer("User:ann", "a".repeat(100) + i))))
                .hasMessageContaining("User:ann has reached its part");
        assertThatThrownBy(() -> flood.reversed().forEach(this::begin))
                .hasMessageContaining("keep fewer transactions open");

        TransactionalProducer other = producer("User:bob", "other");
        for (int i = 0; i < 20; i++) {
            begin(other);
            ProducerIdentity next =
                    broker.settled(coordinator.end(other, true, TransactionVersion.V2)).resultNow();
            other = new TransactionalProducer("other", next.producerId(), next.producerEpoch());
        }
    }

    private TransactionalProducer producer(String principal, String id) {
        ProducerIdentity given =
                broker.settled(
                                coordinator.init(
                                        new TransactionalProducer(id, -1, (short) -1),
                                        TIMEOUT_MS,
                                        principal))
                        .join();
        return new TransactionalProducer(id, given.producerId(), given.producerEpoch());
    }

    private void begin(TransactionalProducer producer) {
        broker.settled(coordinator.add(producer, List.of(HERE), TransactionVersion.V2)).join();
    }

    @Test
    void leadersTellProducersOnlyErrorsThatTheyKnow() {
        assertThat(refusal(verify(5, 0))).isEqualTo(ErrorCode.INVALID_PRODUCER_EPOCH);
        assertThat(refusal(verify(0, 0))).isEqualTo(ErrorCode.TRANSACTION_ABORTABLE);
        add(0, HERE);
        assertThat(verify(0, 0)).isCompleted();
        assertThat(refusal(verify(0, 1)))
                .as("a later coordinator has written here")
                .isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
    }

    private CompletableFuture<Void> verify(int epoch, int leastCoordinatorEpoch) {
        return broker.settled(
                new CoordinatorQuestions(broker.context, coordinator)
                        .enlist(
                                new Enlistment(ID, 0, (short) epoch, HERE, false),
                                leastCoordinatorEpoch));
    }

    private void elect() {
        broker.elect(1);
    }

    private MarkerCommand markerArrives() {
        CoordinatingBroker.Sent sent = broker.sent.removeFirst();
        sent.answer().complete(null);
        broker.pass(0);
        return sent.marker();
    }

    private CompletableFuture<ProducerIdentity> init() {
        return broker.settled(
                coordinator.init(
                        new TransactionalProducer(ID, -1, (short) -1),
                        TIMEOUT_MS,
                        Principals.ANONYMOUS));
    }

    private CompletableFuture<Void> add(int epoch, TopicPartition... partitions) {
        return broker.settled(
                coordinator.add(
                        new TransactionalProducer(ID, 0, (short) epoch),
                        List.of(partitions),
                        TransactionVersion.V2));
    }

    private CompletableFuture<ProducerIdentity> commit() {
        return broker.settled(
                coordinator.end(
                        new TransactionalProducer(ID, 0, (short) 0), true, TransactionVersion.V2));
    }

    private Transaction described() {
        return broker.settled(coordinator.describe(ID)).resultNow();
    }

    private static ErrorCode refusal(CompletableFuture<?> call) {
        return ((MlogException) call.exceptionNow()).code();
    }
}
