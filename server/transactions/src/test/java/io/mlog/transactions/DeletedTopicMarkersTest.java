package io.mlog.transactions;

import static io.mlog.transactions.CoordinatingBroker.HERE;
import static io.mlog.transactions.CoordinatingBroker.there;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.KeptStep;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.KeptTransactions;
import io.mlog.core.metadata.image.MetadataRecord;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.transaction.Transaction;
import io.mlog.core.transaction.TransactionState;
import io.mlog.core.transaction.TransactionVersion;
import io.mlog.core.transaction.TransactionalProducer;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Principals;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.services.transactions.Enlistment;
import io.mlog.services.transactions.MarkerCommand;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The outcome of a transaction reaches a topic that is deleted, renamed or replaced meanwhile. */
final class DeletedTopicMarkersTest {
    private static final TransactionalProducer PRODUCER =
            new TransactionalProducer("till", 0, (short) 0);
    private static final TopicId STRAY = new TopicId(9, 9);

    @AutoClose private final CoordinatingBroker broker;
    private final TransactionCoordinator coordinator;
    private final TopicId original;

    DeletedTopicMarkersTest() throws IOException {
        broker = new CoordinatingBroker();
        coordinator = broker.coordinator;
        original = coordinator.image().topic("there").orElseThrow().id();
    }

    @BeforeEach
    void initialize() {
        var unknown = new TransactionalProducer("till", -1, (short) -1);
        broker.settled(coordinator.init(unknown, 60_000, Principals.ANONYMOUS)).join();
    }

    @ParameterizedTest
    @CsvSource({"V1, true", "V1, false", "V2, true", "V2, false"})
    void aTransactionCompletesOnlyWhenItsOutcomeIsInTheMetadata(
            TransactionVersion version, boolean commit) {
        begin(version);
        delete();
        create("there", STRAY);

        end(commit, version);

        assertThat(broker.sent).isEmpty();
        assertThat(broker.submitted)
                .map(CoordinatingBroker.Submitted::command)
                .containsExactly(outcome(commit, 0));
        assertThat(described().state().isPrepared()).isTrue();
        acceptOutcome();
        assertThat(described().state().isComplete()).isTrue();
    }

    @Test
    void theNextCoordinatorRecordsACommitWhoseMarkersWereStillUnderWay() {
        begin(TransactionVersion.V2);
        end(true, TransactionVersion.V2);
        delete();

        broker.elect(1);

        assertThat(broker.submitted.getFirst().command()).isEqualTo(outcome(true, 1));
        acceptOutcome();
        assertThat(described().state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
    }

    @ParameterizedTest
    @EnumSource
    void markersFollowATopicThatIsBackBeforeTheOutcomeIsRecorded(TransactionVersion version) {
        begin(version);
        delete();
        end(true, version);

        undeleteAs("rescued");
        broker.submitted
                .removeFirst()
                .result()
                .complete(new CommandResult.Refused(ErrorCode.UNKNOWN_TOPIC_ID, "undeleted"));
        broker.pass(0);
        broker.pass(500);

        assertThat(broker.sent)
                .map(CoordinatingBroker.Sent::marker)
                .extracting(MarkerCommand::partition, MarkerCommand::topicId)
                .containsExactlyInAnyOrder(
                        tuple(new TopicPartition("rescued", 0), original),
                        tuple(new TopicPartition("rescued", 1), original));
    }

    @ParameterizedTest
    @EnumSource
    void bothTopicsThatHadTheNameGetMarkersAfterAFailover(TransactionVersion version) {
        begin(version);
        delete();
        create("there", STRAY);
        assertThat(enlist(original, version)).as("an outdated leader").isCompletedExceptionally();
        assertThat(enlist(STRAY, version)).isCompleted();
        undeleteAs("rescued");
        broker.elect(1);
        assertThat(described().partitions()).contains(there(0), new TopicPartition("rescued", 0));

        end(true, version);

        assertThat(broker.sent)
                .map(CoordinatingBroker.Sent::marker)
                .extracting(MarkerCommand::partition, MarkerCommand::topicId)
                .contains(
                        tuple(new TopicPartition("rescued", 0), original), tuple(there(0), STRAY));
    }

    @Test
    void aLeaderRejectsTheMarkerOfAnotherTopicWithItsName() {
        var marker = new MarkerCommand(HERE, 0, (short) 1, true, 0, true, 1, 0, STRAY);

        assertThat(broker.settled(broker.context.markers().write(marker)).exceptionNow())
                .isInstanceOfSatisfying(
                        MlogException.class,
                        error -> assertThat(error.code()).isEqualTo(ErrorCode.NOT_LEADER));
    }

    private void begin(TransactionVersion version) {
        broker.settled(coordinator.add(PRODUCER, List.of(there(0), there(1)), version)).join();
    }

    private CompletableFuture<Void> enlist(TopicId id, TransactionVersion version) {
        boolean adds = version == TransactionVersion.V2;
        return broker.settled(
                coordinator.enlist(new Enlistment("till", 0, (short) 0, there(0), adds, id)));
    }

    private void end(boolean commit, TransactionVersion version) {
        var _ = broker.settled(coordinator.end(PRODUCER, commit, version));
    }

    private void delete() {
        var kept =
                new KeptTopic(
                        original,
                        "there",
                        new KeptTopic.Deletion(),
                        1,
                        KeptTopic.UNDATED,
                        Map.of(),
                        List.of(partition(0)),
                        Map.of());
        broker.change(
                new MetadataRecord.TopicDeleted("there", original),
                new MetadataRecord.KeptChanged(original, kept),
                new MetadataRecord.KeptTransactionsChanged(original, KeptTransactions.NONE));
    }

    private void undeleteAs(String name) {
        create(name, original);
        broker.change(new MetadataRecord.KeptChanged(original, null));
    }

    private void create(String name, TopicId id) {
        broker.change(
                new MetadataRecord.TopicCreated(name, id, Map.of()),
                new MetadataRecord.PartitionCreated(name, partition(0)),
                new MetadataRecord.PartitionCreated(name, partition(1)));
    }

    private static PartitionImage partition(int index) {
        return new PartitionImage(index, List.of(2), List.of(2), 2, 3, 0);
    }

    private MetadataCommand outcome(boolean commit, int coordinatorEpoch) {
        return new MetadataCommand.ChangeKept(
                new KeptStep.EndTransaction(
                        original, new KeptTransactions.Outcome(0, 3, commit), 0, coordinatorEpoch));
    }

    private void acceptOutcome() {
        broker.submitted
                .removeFirst()
                .result()
                .complete(new CommandResult.Done(2, new CommandResult.Outcome.Nothing()));
        broker.pass(0);
    }

    private Transaction described() {
        return broker.settled(coordinator.describe("till")).resultNow();
    }
}
