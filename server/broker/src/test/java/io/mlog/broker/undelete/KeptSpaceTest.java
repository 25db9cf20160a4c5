package io.mlog.broker.undelete;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.broker.disk.OneOfThreeBrokers;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.model.OffsetGap;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.storage.KeptLog;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.PartitionName;
import io.mlog.storage.file.StoreFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Kept data never takes the space that records need. */
final class KeptSpaceTest extends OneOfThreeBrokers {
    private static TopicIdPartition topic(int number) {
        return new TopicIdPartition(new TopicId(1, number), 0);
    }

    private void fill(int number, int records) {
        create("orders", topic(number).topicId(), List.of(List.of(1)));
        for (int i = 0; i < records; i++) {
            append(0);
        }
    }

    private void delete() {
        submit(new MetadataCommand.DeleteTopic("orders", TopicId.ZERO));
        act();
    }

    @Test
    void aDiskThatFillsWithKeptDataKeepsAcceptingWrites() throws IOException {
        var _ = KeptSpace.of(directory, metadata::image);
        directory.kept().create(new PartitionName(ORDERS, topic(99).topicId()));
        disk.faults().capacityBytes(disk.usedBytes() + 26_000);
        directory.diskSpace().measure();

        for (int number = 1; number <= 10; number++) {
            fill(number, 100);
            delete();
        }

        assertThat(directory.kept().list())
                .containsExactly(topic(8), topic(9), topic(10), topic(99));
    }

    @Test
    void aWriteSucceedsAfterAnotherProgramHasFilledTheDisk() throws IOException {
        var _ = KeptSpace.of(directory, metadata::image);
        fill(1, 3);
        delete();
        fill(2, 1);
        disk.faults().capacityBytes(disk.usedBytes());

        append(0);

        assertThat(hosted(ORDERS).log().logEndOffset()).isEqualTo(2);
        assertThat(directory.kept().list()).isEmpty();
        disk.faults().capacityBytes(disk.usedBytes());
        assertThatThrownBy(() -> append(0)).hasMessageContaining("is full");
    }

    @Test
    void entriesAreDroppedBeforeTheDiskIsFullAndCountAsFreeUntilThen() throws IOException {
        KeptSpace space = KeptSpace.of(directory, metadata::image);
        fill(1, 100);
        long bytes = hosted(ORDERS).log().sizeBytes();
        delete();
        disk.faults().capacityBytes(disk.usedBytes() * 11 / 10);
        directory.diskSpace().measure();
        assertThat(space.isWorthMeasuring()).isTrue();
        space.measure();
        assertThat(directory.diskSpace().reclaimableBytes()).isEqualTo(bytes);

        disk.faults().capacityBytes(disk.usedBytes() * 102 / 100);
        directory.diskSpace().measure();

        assertThat(directory.kept().list()).isEmpty();
        assertThat(directory.diskSpace().reclaimableBytes()).isZero();
    }

    @Test
    void filesStayIfDroppingThemCannotRestoreTheHeadroom() throws IOException {
        KeptSpace space = KeptSpace.of(directory, metadata::image);
        fill(1, 3);
        long bytes = hosted(ORDERS).log().sizeBytes();
        fillDiskTo(96);
        assertThat(space.wouldDrop(Map.of(topic(1).topicId(), bytes))).isEmpty();
        delete();

        directory.diskSpace().measure();

        assertThat(space.isShort()).isTrue();
        assertThat(directory.kept().list()).containsExactly(topic(1));
    }

    @Test
    void aTopicWouldGoForARejectedBatchEvenIfTheHeadroomIsOutOfReach() throws IOException {
        KeptSpace space = KeptSpace.of(directory, metadata::image);
        Map<TopicId, Long> sizes = Map.of(topic(1).topicId(), 200L);
        fill(2, 300);
        disk.faults().capacityBytes(disk.usedBytes() + 100);
        directory.diskSpace().measure();
        assertThat(space.wouldDrop(sizes)).isEmpty();

        assertThat(directory.diskSpace().shareOf("orders").take(150, 0)).isFalse();

        assertThat(space.wouldDrop(sizes)).containsExactly(topic(1).topicId());
    }

    @Test
    void anOlderEntryStaysIfALargerOneMustGoAnyway() throws IOException {
        KeptSpace space = KeptSpace.of(directory, metadata::image);
        fill(1, 3);
        delete();
        fill(2, 300);
        long bytes = hosted(ORDERS).log().sizeBytes();
        fillDiskTo(96);
        assertThat(space.wouldDrop(Map.of(topic(2).topicId(), bytes)))
                .containsExactly(topic(2).topicId());
        delete();

        space.dropIfShort();

        assertThat(directory.kept().list()).containsExactly(topic(1));
    }

    @Test
    void emptyTopicsAreDroppedBeforeAnOlderOneWithRecords() throws IOException {
        KeptSpace space = KeptSpace.of(directory, metadata::image);
        fill(1, 100);
        delete();
        fill(2, 0);
        delete();

        assertThat(space.drop(1)).isTrue();

        assertThat(directory.kept().list()).containsExactly(topic(1));
    }

    /** Another program takes most of a disk of 1 MB. */
    private void fillDiskTo(int percent) throws IOException {
        hosted(ORDERS).log().flush();
        try (StoreFile other =
                disk.open(directory.root().resolve("other"), FileStore.Open.CREATE)) {
            other.write(ByteBuffer.allocate((int) (percent * 10_000L - disk.usedBytes())), 0);
        }
        disk.faults().capacityBytes(1_000_000);
        time.pass(1000);
        directory.diskSpace().measure();
    }

    @Test
    void anUndeletionEitherKeepsItsLogsOrLearnsThatTheyAreGone() throws IOException {
        KeptSpace space = KeptSpace.of(directory, metadata::image);
        fill(1, 100);
        delete();
        space.spare(topic(1).topicId());
        disk.faults().capacityBytes(disk.usedBytes());

        directory.diskSpace().measure();
        assertThat(directory.kept().list()).containsExactly(topic(1));

        time.pass(KeptSpace.SPARE_MS);
        directory.diskSpace().measure();
        DeletedLogs logs = new DeletedLogs(directory, 1);
        assertThatThrownBy(() -> logs.prepare(metadata.image(), topic(1).topicId()))
                .hasMessageContaining("dropped to free disk space");
    }

    @Test
    void aLogWhoseDropWasInterruptedIsNotOfferedAsComplete() throws IOException {
        var _ = KeptSpace.of(directory, metadata::image);
        fill(1, 100);
        hosted(ORDERS).log().roll();
        append(0);
        delete();
        disk.faults().failDeletions(file -> file.toString().endsWith("100.log"));
        disk.faults().capacityBytes(disk.usedBytes());

        directory.diskSpace().measure();

        KeptLog rest = directory.kept().describe(topic(1));
        assertThat(directory.kept().holes(topic(1), rest, false))
                .containsExactly(new OffsetGap(0, 100));
        assertThat(
                        new DeletedLogs(directory, 1)
                                .list(metadata.image(), metadata.image().kept().topics().keySet()))
                .isEmpty();
    }

    @Test
    void aDeletionFreesADiskThatHasNoSpaceToKeepTheLog() throws IOException {
        var _ = KeptSpace.of(directory, metadata::image);
        fill(1, 100);
        hosted(ORDERS).log().flush();
        long before = disk.usedBytes();
        disk.faults().capacityBytes(before);

        delete();

        assertThat(disk.usedBytes()).isLessThan(before / 2);
        assertThat(directory.found()).isEmpty();
    }
}
