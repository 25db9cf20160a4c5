package io.mlog.broker.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.broker.undelete.DeletedLogs;
import io.mlog.core.kept.KeptReplica;
import io.mlog.core.metadata.command.KeptStep;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.KeptImage;
import io.mlog.core.replication.IsrMember;
import io.mlog.core.replication.IsrProposal;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import io.mlog.partitions.Partition;
import io.mlog.storage.file.PartitionName;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The replicas of deleted topics are kept, come back, and are removed. */
final class DeletedReplicasTest extends OneOfThreeBrokers {
    private static final TopicIdPartition ID = new TopicIdPartition(ORDERS_ID, 0);
    private static final TopicId OTHER_ID = new TopicId(9, 9);

    private long brokerEpoch = 10;

    /** Two committed records, and one that is only appended. */
    private void createWithRecords() throws IOException {
        create("orders", ORDERS_ID, List.of(List.of(1)));
        append(0);
        append(0);
        hosted(ORDERS).maintenance().flush();
        directory.writeCheckpoints(Map.of(ORDERS, 2L));
        append(0);
    }

    private void delete() {
        submit(new MetadataCommand.DeleteTopic("orders", ORDERS_ID));
    }

    private void undelete(String name, int holder, int partitions) {
        change(
                new KeptStep.Undelete(
                        ORDERS_ID,
                        name,
                        Collections.nCopies(partitions, new KeptStep.Holders(List.of(holder), 0))));
    }

    private void change(KeptStep step) {
        submit(new MetadataCommand.ChangeKept(step));
    }

    private void restart() throws IOException {
        register(1, ++brokerEpoch);
        restart(Crash.PROCESS, brokerEpoch);
        unfence(1, brokerEpoch, reconciler.suspects().join());
        act();
    }

    private List<KeptReplica> survey() throws IOException {
        return new DeletedLogs(directory, 1)
                .list(metadata.image(), metadata.image().kept().topics().keySet());
    }

    private List<String> directories() throws IOException {
        return disk.list(directory.root()).stream()
                .filter(disk::isDirectory)
                .map(path -> String.valueOf(path.getFileName()))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders", "rescued"})
    void aLeaderComesBackWithExactlyItsCommittedRecords(String name) throws IOException {
        createWithRecords();
        delete();
        act();
        assertThat(survey())
                .singleElement()
                .extracting(
                        KeptReplica::committedOffset, KeptReplica::endOffset, KeptReplica::exact)
                .containsExactly(2L, 3L, true);
        restart();

        undelete(name, 1, 1);
        act();
        time.pass(10);
        act();

        Partition back = hosted(new TopicPartition(name, 0));
        assertThat(back.log().logEndOffset()).isEqualTo(2);
        assertThat(back.highWatermark()).isEqualTo(2);
        assertThat(back.leading()).isPresent();
        assertThat(directories()).containsExactly(name + "-0");
    }

    @ParameterizedTest
    @CsvSource({"orders,true", "orders,false", "rescued,true", "rescued,false"})
    void aBrokerThatMissesBothChangesHasItsRecords(String name, boolean offline)
            throws IOException {
        createWithRecords();
        Partition before = hosted(ORDERS);
        delete();
        undelete(name, 1, 1);
        if (!name.equals("orders")) {
            submit(
                    new MetadataCommand.CreateTopic(
                            "orders", OTHER_ID, -1, -1, List.of(List.of(1)), Map.of()));
        }

        if (offline) {
            restart();
            assertThat(reconciler.suspects().join()).isEmpty();
        }
        act();

        Partition back = hosted(new TopicPartition(name, 0));
        assertThat(back).isNotSameAs(before);
        assertThat(back.log().logEndOffset()).isEqualTo(3);
        assertThat(back.highWatermark()).isGreaterThanOrEqualTo(2);
        if (!name.equals("orders")) {
            assertThat(hosted(ORDERS).log().logEndOffset()).isZero();
        }
    }

    @Test
    void anUndeletionThatOvertakesTheDeletionOfALargeTopicFindsEveryLog() {
        create("orders", ORDERS_ID, Collections.nCopies(300, List.of(1)));
        hosted.all().forEach(each -> each.log().restartAt(7));
        create("ahead", OTHER_ID, Collections.nCopies(300, List.of(1)));
        betweenSteps.add(() -> {
            undelete("rescued", 1, 300);
            reconciler.published(metadata.image());
        });
        submit(new MetadataCommand.DeleteTopic("ahead", OTHER_ID));
        delete();
        act();

        assertThat(hosted.all()).hasSize(300).allMatch(each -> each.log().logEndOffset() == 7);
    }

    @Test
    void aLeaderThatMissedItsReplacementIsNotExact() throws IOException {
        create("orders", ORDERS_ID, List.of(List.of(1, 2)));
        submit(new MetadataCommand.FenceBroker(1, 10));
        delete();
        act();

        assertThat(survey()).singleElement().matches(log -> !log.exact());
    }

    @Test
    void aHolderOutsideTheLastIsrEndsAtItsHighWatermark() throws IOException {
        create("orders", ORDERS_ID, List.of(List.of(2, 1, 3)));
        append(0);
        IsrProposal others =
                new IsrProposal(0, 0, List.of(new IsrMember(2, 20), new IsrMember(3, 30)));
        submit(
                new MetadataCommand.ChangePartitions(
                        2, 20, List.of(new MetadataCommand.IsrChange(ID, others))));
        delete();
        act();

        new DeletedLogs(directory, 1).prepare(metadata.image(), ORDERS_ID);
        undelete("orders", 1, 1);
        act();

        assertThat(hosted(ORDERS).log().logEndOffset()).isZero();
    }

    /** Three segments with one committed record each, and an uncommitted record in the last. */
    @ParameterizedTest
    @ValueSource(strings = {"0", "1", "2", "012"})
    void aMissingSegmentComesBackAsCorruptionAndMovesNoOffset(String lost) throws IOException {
        create("orders", ORDERS_ID, List.of(List.of(1)));
        for (int i = 0; i < 3; i++) {
            hosted(ORDERS).log().roll();
            append(0);
        }
        hosted(ORDERS).maintenance().flush();
        append(0);
        delete();
        act();
        for (int i = 0; i < lost.length(); i++) {
            disk.delete(new SegmentFiles(directory.kept().path(ID), lost.charAt(i) - '0').log());
        }

        assertThat(survey())
                .singleElement()
                .matches(log -> log.startOffset() == 0 && log.committedOffset() == 3)
                .matches(log -> log.endOffset() < 3 || !log.holes().isEmpty());
        undelete("orders", 1, 1);
        act();

        assertThat(hosted(ORDERS).log().logStartOffset()).isZero();
        assertThat(hosted(ORDERS).log().logEndOffset()).isGreaterThanOrEqualTo(3);
        assertThat(hosted(ORDERS).log().isCorrupt()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"retention.ms", "retention.bytes"})
    void retentionSparesAnUndeletedLogUntilItsGraceEnds(String limit) throws IOException {
        submit(
                new MetadataCommand.CreateTopic(
                        "orders", ORDERS_ID, -1, -1, List.of(List.of(1)), Map.of(limit, "1")));
        act();
        for (int i = 0; i < 3; i++) {
            append(0);
            hosted(ORDERS).log().roll();
        }
        hosted(ORDERS).maintenance().flush();
        delete();
        act();
        time.pass(60_000);
        undelete("orders", 1, 1);
        assertThat(startAfterRetention()).isZero();
        restart();
        assertThat(startAfterRetention()).isZero();
        assertThat(hosted(ORDERS).tiered().policy().isOverAge(0, 60_000)).isFalse();
        assertThat(hosted(ORDERS).tiered().policy().isEnough(1000)).isFalse();

        change(new KeptStep.EndGrace(List.of(ORDERS_ID), Long.MAX_VALUE));

        assertThat(startAfterRetention()).isPositive();
    }

    private long startAfterRetention() {
        act();
        time.pass(10);
        act();
        assertThat(hosted(ORDERS).leading()).isPresent();
        hosted(ORDERS).maintenance().clean();
        return hosted(ORDERS).log().logStartOffset();
    }

    @Test
    void aLogThatCannotBeOpenedIsKept() throws IOException {
        createWithRecords();
        register(1, 11);
        reconciler.close();
        disk = disk.crash(Crash.PROCESS, new Random(1));
        disk.faults().failReads(file -> file.toString().endsWith(".log"));
        open(11);
        assertThat(hosted.unopened()).hasSize(1);

        delete();
        act();

        disk.faults().failReads(_ -> false);
        assertThat(survey()).singleElement().matches(log -> log.endOffset() == 3);
    }

    @Test
    void aLogThatCannotBeKeptYetIsNeitherReportedAsLostNorReplaced() throws IOException {
        createWithRecords();
        disk.faults().failForces(file -> file.toString().contains("kept-state"));
        delete();
        act();
        assertThatThrownBy(this::survey).hasMessageContaining("could not be moved away yet");
        undelete("rescued", 1, 1);
        act();
        assertThat(hosted.all()).isEmpty();

        disk.faults().failForces(_ -> false);
        reconciler.openAgain();

        assertThat(hosted(new TopicPartition("rescued", 0)).log().logEndOffset()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLogThatTheTopicCameBackWithoutIsSetAside(boolean offline) throws IOException {
        createWithRecords();
        delete();
        undelete("orders", 2, 1);

        if (offline) {
            restart();
        }
        act();

        assertThat(directories()).singleElement().asString().contains(".unknown.");
        assertThat(disk.list(directory.root().resolve(directories().getFirst())))
                .anyMatch(file -> file.toString().endsWith(".log"));
    }

    @Test
    void anAssembledLogIsOpenedOnlyByAHolder() throws IOException {
        create("orders", ORDERS_ID, List.of(List.of(2, 1)));
        append(0);
        delete();
        act();
        disk.delete(directory.kept().path(ID).resolve("kept-state"));

        undelete("orders", 2, 1);
        act();

        assertThat(hosted(ORDERS).log().logEndOffset()).isZero();
        assertThat(directory.kept().list()).containsExactly(ID);
    }

    @ParameterizedTest
    @CsvSource({"1,false", "0,true"})
    void anUnusedLogIsDeletedOnlyIfTheReplicaHasItsLastEpoch(int copiedEpoch, boolean setAside)
            throws IOException {
        create("orders", ORDERS_ID, List.of(List.of(2, 1)));
        append(1);
        delete();
        act();
        disk.delete(directory.kept().path(ID).resolve("kept-state"));
        change(
                new KeptStep.Undelete(
                        ORDERS_ID, "orders", List.of(new KeptStep.Holders(List.of(2), 1))));
        act();
        append(copiedEpoch);

        submit(
                new MetadataCommand.ReportLogs(
                        2,
                        20,
                        List.of(
                                new MetadataCommand.LogReport(
                                        ID, decided().leaderEpoch(), copiedEpoch, 0, 1, 0))));
        IsrProposal both =
                new IsrProposal(
                        decided().leaderEpoch(),
                        decided().partitionEpoch(),
                        List.of(new IsrMember(2, 20), new IsrMember(1, 10)));
        submit(
                new MetadataCommand.ChangePartitions(
                        2, 20, List.of(new MetadataCommand.IsrChange(ID, both))));
        act();

        assertThat(directory.kept().list()).isEmpty();
        assertThat(directories().stream().anyMatch(name -> name.contains(".unknown.")))
                .isEqualTo(setAside);
    }

    @Test
    void addedPartitionsHaveNoEpochFromBeforeTheUndeletion() throws IOException {
        createWithRecords();
        delete();
        undelete("orders", 1, 1);

        submit(new MetadataCommand.CreatePartitions("orders", 2, List.of()));

        assertThat(metadata.image().topic("orders").orElseThrow().partitions())
                .allMatch(each -> each.leaderEpoch() >= 1);
    }

    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true"})
    void aDiscardDeletesTheFilesBeforeItIsConfirmed(boolean requested, boolean offline)
            throws IOException {
        createWithRecords();
        TopicIdPartition earlier = new TopicIdPartition(ORDERS_ID, 1);
        directory.kept().create(new PartitionName(new TopicPartition("orders", 1), ORDERS_ID));
        Path aside = directory.kept().setAside(earlier);
        Path unknown = directory.kept().create(new PartitionName(ORDERS, OTHER_ID));
        delete();
        if (!offline) {
            act();
        }
        change(new KeptStep.Discard(List.of(ORDERS_ID), requested, Long.MAX_VALUE));

        if (offline) {
            restart();
        }
        act();

        assertThat(metadata.image().kept().discarded().values())
                .extracting(KeptImage.Discarded::brokers)
                .containsExactly(Set.of(2, 3));
        disk = disk.crash(Crash.POWER, new Random(1));
        assertThat(disk.list(directory.root()).stream().filter(disk::isDirectory))
                .containsExactlyInAnyOrderElementsOf(
                        requested ? List.of(unknown) : List.of(unknown, aside));
    }

    @Test
    void aDiscardIsNotConfirmedWhileAFileRemains() throws IOException {
        createWithRecords();
        delete();
        act();
        disk.faults().failDeletions(file -> file.toString().endsWith(".log"));
        change(new KeptStep.Discard(List.of(ORDERS_ID)));
        act();
        assertThat(metadata.image().kept().discarded().values())
                .allMatch(each -> each.brokers().contains(1));

        disk.faults().failDeletions(_ -> false);
        reconciler.openAgain();

        assertThat(directories()).isEmpty();
        assertThat(metadata.image().kept().discarded().values())
                .noneMatch(each -> each.brokers().contains(1));
    }
}
