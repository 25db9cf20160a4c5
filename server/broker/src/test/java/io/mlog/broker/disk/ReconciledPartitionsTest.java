package io.mlog.broker.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.replication.IsrMember;
import io.mlog.core.replication.IsrProposal;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.Partition;
import io.mlog.storage.FoundPartition;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a broker hosts follows the metadata. */
class ReconciledPartitionsTest extends OneOfThreeBrokers {
    // ---- roles

    @Test
    void leadsFollowsOrDoesNotHostAsTheImageSays() {
        create("orders", ORDERS_ID, List.of(List.of(1, 2), List.of(2, 1), List.of(2, 3)));

        assertThat(hosted.all()).hasSize(2);
        assertThat(hosted(ORDERS).position()).isEmpty();
        assertThat(hosted(new TopicPartition("orders", 1)).position())
                .hasValueSatisfying(position -> assertThat(position.leaderId()).isEqualTo(2));
        assertThat(fetchable).containsExactly(new TopicPartition("orders", 1));
        assertThat(acted.getLast()).isSameAs(metadata.image());
    }

    @Test
    void aFencedLeaderMakesThisBrokerLeadWhatItIsInSyncWith() {
        create("orders", ORDERS_ID, List.of(List.of(2, 1)));
        assertThat(hosted(ORDERS).position()).isPresent();

        submit(new MetadataCommand.FenceBroker(2, 20));
        act();

        assertThat(hosted(ORDERS).position()).isEmpty();
        submit(new MetadataCommand.FenceBroker(1, 10));
        act();
        assertThat(hosted(ORDERS).status().online()).isTrue();
    }

    @Test
    void whatMovedToOthersIsDeletedAndADeletedTopicToo() throws IOException {
        create("orders", ORDERS_ID, List.of(List.of(1, 2)));
        create("logs", new TopicId(9, 9), List.of(List.of(1)));
        createFiles();
        submit(
                new MetadataCommand.ReassignPartitions(
                        List.of(new MetadataCommand.Reassignment(ORDERS, List.of(2)))));
        act();
        assertThat(hosted.find(ORDERS)).isNull();
        assertThat(directory.found()).hasSize(1);

        submit(new MetadataCommand.DeleteTopic("logs", TopicId.ZERO));
        act();

        assertThat(hosted.all()).isEmpty();
        assertThat(directory.found()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReassignmentKeepsOnlyTheSavedRecords(boolean whileOffline) throws IOException {
        Path saved = saveARecord();
        ByteBuffer records = disk.readFirst(saved, 1000);
        submit(
                new MetadataCommand.ReassignPartitions(
                        List.of(new MetadataCommand.Reassignment(ORDERS, List.of(2)))));
        if (whileOffline) {
            register(1, 11);
            restart(Crash.PROCESS, 11);
        }
        act();

        Path aside = Path.of("/data/orders-0.unknown.0");
        Path kept = aside.resolve(saved.getFileName());
        assertThat(disk.list(aside))
                .containsExactlyInAnyOrder(kept, aside.resolve("partition.metadata"));
        register(1, 12);
        restart(Crash.POWER, 12);
        act();
        assertThat(directory.found()).isEmpty();
        assertThat(disk.readFirst(kept, 1000)).isEqualTo(records);
    }

    @Test
    void deletingATopicDeletesItsSavedRecords() throws IOException {
        keepNothing();
        saveARecord();
        submit(new MetadataCommand.DeleteTopic("orders", ORDERS_ID));
        act();

        assertThat(disk.list(Path.of("/data")))
                .noneMatch(file -> file.toString().contains("orders"));
        assertThat(directory.kept().list()).isEmpty();
    }

    private Path saveARecord() {
        create("orders", ORDERS_ID, List.of(List.of(1, 2)));
        append(0);
        return hosted(ORDERS).log().setAsideFrom(0);
    }

    @Test
    void aTopicCreatedAgainIsAnotherPartition() {
        create("orders", ORDERS_ID, List.of(List.of(1)));
        Partition before = hosted(ORDERS);
        submit(new MetadataCommand.DeleteTopic("orders", ORDERS_ID));
        create("orders", new TopicId(9, 9), List.of(List.of(1)));

        assertThat(hosted(ORDERS)).isNotSameAs(before);
        assertThat(hosted(ORDERS).topicId()).isEqualTo(new TopicId(9, 9));
        assertThat(before.status().online()).isFalse();
    }

    @Test
    void aChangedConfigurationReachesThePartition() {
        create("orders", ORDERS_ID, List.of(List.of(1)));

        submit(
                new MetadataCommand.ReplaceTopicConfigs(
                        "orders", Map.of("max.message.bytes", "12345")));
        act();

        assertThat(hosted(ORDERS).settings().topic().limits().batchBytes()).isEqualTo(12345);
    }

    @Test
    void anotherDefaultOfTheBrokerReachesThePartitionsThatDoNotSetIt() {
        create("orders", ORDERS_ID, List.of(List.of(1)));
        create("logs", new TopicId(9, 9), List.of(List.of(1)));
        submit(new MetadataCommand.ReplaceTopicConfigs("logs", Map.of("retention.ms", "7")));
        act();

        topicDefaults = Map.of("retention.ms", "5000");
        submit(new MetadataCommand.AllocateProducerIds(1));
        act();

        assertThat(hosted(ORDERS).settings().topic().retentionMs()).isEqualTo(5000);
        assertThat(hosted(new TopicPartition("logs", 0)).settings().topic().retentionMs())
                .isEqualTo(7);
    }

    @Test
    void aPartitionThatCannotBeOpenedIsTriedAgainWithTheNextImage() {
        disk.faults().failForces(file -> true);
        create("orders", ORDERS_ID, List.of(List.of(1)));
        assertThat(hosted.find(ORDERS)).isNull();

        disk.faults().failForces(file -> false);
        create("logs", new TopicId(9, 9), List.of(List.of(2)));

        assertThat(hosted(ORDERS).status().online()).isTrue();
    }

    @Test
    void aPartitionThatDidNotFitIsOpenedOnceThereIsSpaceAndSaysWhyUntilThen() {
        disk.faults().capacityBytes(disk.usedBytes());
        create("orders", ORDERS_ID, List.of(List.of(1, 2)));

        assertThat(hosted.unopened())
                .singleElement()
                .satisfies(missing -> {
                    assertThat(missing.name()).isEqualTo(ORDERS);
                    assertThat(missing.reason()).contains("no space left");
                });
        hosted.tick(1, 0, false, (name, topicId, wish) -> proposed.add(wish));
        assertThat(proposed).containsExactly(new IsrProposal(0, 0, List.of(new IsrMember(2, 20))));

        disk.faults().capacityBytes(Long.MAX_VALUE);
        reconciler.openAgain();

        assertThat(hosted(ORDERS).status().online()).isTrue();
        assertThat(hosted.unopened()).isEmpty();
    }

    @Test
    void aTopicThatWasDeletedIsNotOpenedAgain() {
        disk.faults().capacityBytes(disk.usedBytes());
        create("orders", ORDERS_ID, List.of(List.of(1)));
        submit(new MetadataCommand.DeleteTopic("orders", TopicId.ZERO));
        act();

        assertThat(hosted.unopened()).isEmpty();
    }

    // ---- which images

    @Test
    void imagesOfAnotherBootAreNotObeyed() throws IOException {
        create("orders", ORDERS_ID, List.of(List.of(1, 2)));
        reconciler.close();
        disk = disk.crash(Crash.PROCESS, new Random(1));
        open(11);

        reconciler.published(metadata.image());
        assertThat(hosted.all()).isEmpty();

        register(1, 11);
        act();
        assertThat(hosted(ORDERS).position())
                .hasValueSatisfying(position -> assertThat(position.leaderId()).isEqualTo(2));
    }

    @Test
    void aRegisteredBootThatIsStillFencedLeadsNothing() throws IOException {
        create("orders", ORDERS_ID, List.of(List.of(1)));
        register(1, 11);
        restart(Crash.PROCESS, 11);
        act();
        assertThat(hosted(ORDERS).position()).isEmpty();
        assertThat(hosted(ORDERS).highWatermark()).isZero();

        append(0); // nobody else writes while it leads nothing
        unfence(1, 11, List.of());
        act();
        assertThat(metadata.image().partition(ORDERS).orElseThrow().leader()).isOne();
    }

    // ---- what the disk has lost

    @Test
    void aReplicaThatEndsBelowWhatWasPromisedIsASuspect() throws IOException {
        create("orders", ORDERS_ID, List.of(List.of(1, 2), List.of(1, 2)));
        append(0);
        append(0);
        hosted(ORDERS).log().flush();
        append(0);
        directory.writeCheckpoints(Map.of(ORDERS, 3L));
        register(1, 11);
        restart(Crash.POWER, 11);

        assertThat(reconciler.suspects().join())
                .containsExactly(new TopicIdPartition(ORDERS_ID, 0));
    }

    @Test
    void aReplicaThatHasAllThatWasPromisedIsNone() throws IOException {
        create("orders", ORDERS_ID, List.of(List.of(1, 2)));
        append(0);
        hosted(ORDERS).log().flush();
        directory.writeCheckpoints(Map.of(ORDERS, 1L));
        register(1, 11);
        restart(Crash.POWER, 11);

        assertThat(reconciler.suspects().join()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(Crash.class)
    void anEmptyReplicaWithoutFilesIsNoSuspect(Crash crash) throws IOException {
        create("orders", ORDERS_ID, List.of(List.of(1, 2)));
        directory.writeCheckpoints(Map.of(ORDERS, 0L));
        register(1, 11);
        restart(crash, 11);

        assertThat(reconciler.suspects().join()).isEmpty();
        assertThat(hosted(ORDERS).log().logEndOffset()).isZero();
        assertThat(directory.found()).isEmpty();
    }

    @Test
    void replicasWithoutFilesAreKeptOrForgottenAfterChangesWhileTheBrokerWasDown()
            throws IOException {
        create("orders", ORDERS_ID, List.of(List.of(1, 2)));
        create("logs", new TopicId(9, 9), List.of(List.of(1)));
        submit(
                new MetadataCommand.ReassignPartitions(
                        List.of(new MetadataCommand.Reassignment(ORDERS, List.of(2)))));
        submit(new MetadataCommand.DeleteTopic("logs", TopicId.ZERO));
        register(1, 11);
        restart(Crash.POWER, 11);

        assertThat(directory.holdsPartitions()).isFalse();
        assertThat(directory.kept().hasWhole(new TopicIdPartition(new TopicId(9, 9), 0))).isTrue();
    }

    private void createFiles() {
        hosted.all().forEach(each -> each.log().restartAt(0));
    }

    @Test
    void aReplicaWhoseDirectoryIsGoneIsASuspect() throws IOException {
        create("orders", ORDERS_ID, List.of(List.of(1, 2)));
        append(0);
        hosted(ORDERS).log().flush();
        directory.writeCheckpoints(Map.of(ORDERS, 1L));
        reconciler.close();
        disk = disk.crash(Crash.PROCESS, new Random(1));
        disk.deleteTree(directory.root().resolve("orders-0"));
        register(1, 11);
        open(11);

        assertThat(reconciler.suspects().join())
                .containsExactly(new TopicIdPartition(ORDERS_ID, 0));
    }

    @Test
    void whatMovedAwayWhileTheBrokerWasDownIsDeletedAndTheUnknownPutAside() throws IOException {
        keepNothing();
        create("orders", ORDERS_ID, List.of(List.of(1, 2)));
        create("logs", new TopicId(9, 9), List.of(List.of(1)));
        createFiles();
        submit(
                new MetadataCommand.ReassignPartitions(
                        List.of(new MetadataCommand.Reassignment(ORDERS, List.of(2)))));
        submit(new MetadataCommand.DeleteTopic("logs", TopicId.ZERO));
        register(1, 11);
        restart(Crash.PROCESS, 11);

        act();

        assertThat(hosted.all()).isEmpty();
        assertThat(directory.found()).extracting(FoundPartition::topicPartition).isEmpty();
        assertThat(disk.list(Path.of("/data")))
                .anyMatch(file -> file.toString().contains("logs-0"))
                .noneMatch(file -> file.toString().contains("orders-0"));
    }
}
