package io.mlog.broker.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.ReplicaSessions;
import io.mlog.services.replication.ReplicaFetchCommand;
import io.mlog.services.replication.ReplicaFetchPartition;
import io.mlog.services.replication.ReplicaFetched;
import io.mlog.services.replication.ReplicaIdentity;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ReconcilerOrderTest extends OneOfThreeBrokers {
    private static final int MANY = 3000;
    private static final TopicId LARGE_ID = new TopicId(2, 2);
    private static final TopicPartition LAST = new TopicPartition("large", MANY - 1);

    private void createLarge() {
        create("large", LARGE_ID, Collections.nCopies(MANY, List.of(2, 1, 3)));
    }

    /** Completes with the number of hosted partitions when the command has been acted on. */
    private CompletableFuture<Integer> publish(MetadataCommand command) {
        submit(command);
        reconciler.published(metadata.image());
        return hostedWhenActed();
    }

    private CompletableFuture<Integer> hostedWhenActed() {
        return reconciler.actedOn(metadata.appliedIndex()).thenApply(_ -> hosted.all().size());
    }

    private static MetadataCommand creation(String name, int partitions) {
        return new MetadataCommand.CreateTopic(
                name, ORDERS_ID, -1, -1, Collections.nCopies(partitions, List.of(1)), Map.of());
    }

    @Test
    void theNewFollowersOfOneStepBeginToFetchTogether() {
        create("orders", ORDERS_ID, Collections.nCopies(10, List.of(2, 1, 3)));

        assertThat(fetchableAtWakeUp).hasSize(10).containsOnly(10);
    }

    @Test
    void aLeaderChangeOvertakesTheCreationOfALargeTopic() {
        create("orders", ORDERS_ID, List.of(List.of(2, 1, 3)));
        List<Boolean> leadsEarly = new ArrayList<>();
        betweenSteps.add(() ->
                publish(new MetadataCommand.FenceBroker(2, 20))
                        .thenAccept(count ->
                                leadsEarly.add(
                                        count < MANY / 2 && hosted(ORDERS).leading().isPresent())));

        createLarge();

        assertThat(leadsEarly).containsExactly(true);
        assertThat(hosted.all()).hasSize(MANY + 1).allMatch(each -> each.leading().isPresent());
    }

    @Test
    void aFollowerOfASmallTopicIsServedBeforeALargeTopicHasItsNewLeaders() {
        create("orders", ORDERS_ID, List.of(List.of(2, 1, 3)));
        createLarge();
        ReplicaSessions sessions =
                new ReplicaSessions(
                        hosted,
                        metadata::image,
                        time,
                        time,
                        100,
                        new Random(1),
                        bug -> {
                            throw new AssertionError(bug);
                        });
        ReplicaIdentity follower = new ReplicaIdentity(3, 30);
        List<ReplicaFetched> opened = new ArrayList<>();
        sessions.fetch(
                new ReplicaFetchCommand(
                        follower, ReplicaFetchCommand.NO_SESSION, 0, 0, 1, List.of()),
                opened::add);
        // The follower already knows the next leader epoch, and has records that this log lacks.
        var diverging =
                new ReplicaFetchPartition(new TopicIdPartition(ORDERS_ID, 0), 1, 5, 0, 0, 1);
        List<Boolean> largeTopicWasLed = new ArrayList<>();
        sessions.fetch(
                new ReplicaFetchCommand(
                        follower, opened.getFirst().sessionId(), 1, 500, 1, List.of(diverging)),
                _ -> largeTopicWasLed.add(hosted(LAST).leadsNow()));
        assertThat(largeTopicWasLed).isEmpty();

        submit(new MetadataCommand.FenceBroker(2, 20));
        act();

        assertThat(largeTopicWasLed).containsExactly(false);
    }

    @Test
    void aCreationWaitsForItsOwnLogsOnly() {
        List<CompletableFuture<Integer>> counts = new ArrayList<>();
        betweenSteps.add(() -> {
            counts.add(hostedWhenActed());
            counts.add(
                    reconciler
                            .actedOn(metadata.appliedIndex(), false)
                            .thenApply(_ -> hosted.all().size()));
            counts.add(publish(creation("orders", 1)).whenComplete((_, _) -> hosted(ORDERS)));
        });

        createLarge();

        assertThat(counts.getFirst()).isCompletedWithValue(MANY + 1);
        assertThat(counts.get(1)).isCompletedWithValue(512);
        assertThat(counts.getLast()).isCompletedWithValueMatching(count -> count < MANY / 2);
    }

    @Test
    void aTopicThatIsDeletedDuringItsCreationLeavesNothing() throws IOException {
        betweenSteps.add(() -> publish(new MetadataCommand.DeleteTopic("large", LARGE_ID)));

        createLarge();

        assertThat(hosted.all()).isEmpty();
        assertThat(directory.found()).isEmpty();
        assertThat(directory.withoutFiles()).isEmpty();
    }

    @Test
    void aTopicThatIsCreatedAgainDuringItsDeletionGetsNewLogs() throws IOException {
        createLarge();
        betweenSteps.add(() -> publish(creation("large", MANY)));

        publish(new MetadataCommand.DeleteTopic("large", LARGE_ID));

        assertThat(hosted.all()).hasSize(MANY);
        assertThat(directory.found()).isEmpty();
        assertThat(directory.withoutFiles())
                .hasSize(MANY)
                .allMatch(each -> each.topicId().equals(ORDERS_ID));
    }

    @Test
    void aStopFinishesADeletion() throws IOException {
        createLarge();
        betweenSteps.add(reconciler::close);

        publish(new MetadataCommand.DeleteTopic("large", LARGE_ID));

        assertThat(directory.found()).isEmpty();
        assertThat(directory.withoutFiles()).isEmpty();
    }

    @Test
    void theNextStartFinishesACreationWithoutReportingALoss() throws IOException {
        betweenSteps.add(reconciler::close);
        publish(creation("large", MANY));
        assertThat(hosted.find(LAST)).isNull();

        register(1, 11);
        restart(Crash.POWER, 11);

        assertThat(hosted.all()).hasSize(MANY);
        assertThat(reconciler.suspects().join()).isEmpty();
    }

    @Test
    void logsThatCannotBeCreatedAreTriedAgainOnlyOnRequest() {
        disk.faults().failForces(file -> file.toString().endsWith("deferred-logs.tmp"));
        createLarge();
        reconciler.openAgain();
        assertThat(hosted.unopened()).hasSize(MANY);

        disk.faults().failForces(file -> false);
        reconciler.openAgain();

        assertThat(hosted.all()).hasSize(MANY);
    }

    @Test
    void aHostedPartitionFollowsItsNewLeaderBeforeAnyLogIsCreated() {
        create("orders", ORDERS_ID, List.of(List.of(2, 3, 1)));
        fetchable.clear();

        submit(new MetadataCommand.FenceBroker(2, 20));
        create("added", new TopicId(1, 1), List.of(List.of(3, 1)));

        assertThat(fetchable).containsExactly(ORDERS, new TopicPartition("added", 0));
    }
}
