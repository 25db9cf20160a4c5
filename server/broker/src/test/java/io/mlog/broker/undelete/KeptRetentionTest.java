package io.mlog.broker.undelete;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.broker.disk.OneOfThreeBrokers;
import io.mlog.core.kept.KeptReplica;
import io.mlog.core.metadata.command.KeptStep;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.ConfigEdit;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.model.TopicPartition;
import io.mlog.storage.file.NoSpaceException;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.segment.KeptSegment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The segments that a shortened retention has removed, on a broker with a troubled disk. */
final class KeptRetentionTest extends OneOfThreeBrokers {
    private KeptRetention holds;
    private PartitionLog log;

    /** Leaves the offsets 0 to 4 in a segment that waits for its move. */
    @BeforeEach
    void shortenRetention() {
        holds = new KeptRetention(1, directory, hosted, metadata::image, () -> 0);
        create("orders", ORDERS_ID, List.of(List.of(1, 2)));
        for (int i = 0; i < 5; i++) {
            append(0);
        }
        submit(
                new MetadataCommand.SetTopicConfigs(
                        "orders", List.of(new ConfigEdit.Put("retention.ms", "1"))));
        act();
        log = hosted(ORDERS).log();
        log.roll();
        log.advanceLogStart(5);
        log.reapDeleted();
    }

    private KeptTopic entry() {
        return metadata.image().kept().retentionOf(ORDERS_ID).orElseThrow();
    }

    private List<Path> waiting() throws IOException {
        return disk.list(log.directory()).stream()
                .filter(file -> KeptSegment.of(file, KeptSegment.IN_LOG_DIRECTORY).isPresent())
                .toList();
    }

    private void fillDisk() throws IOException {
        disk.faults().capacityBytes(disk.usedBytes());
        directory.diskSpace().measure();
    }

    private PartitionLog undelete() throws IOException {
        holds.prepare(entry());
        submit(
                new MetadataCommand.ChangeKept(
                        new KeptStep.Undelete(
                                entry().id(),
                                "rescued",
                                List.of(new KeptStep.Holders(List.of(1), 0)))));
        act();
        return hosted(new TopicPartition("rescued", 0)).log();
    }

    @Test
    void theSegmentsOfAReassignedReplicaComeBack() throws IOException {
        holds.step(false);
        submit(
                new MetadataCommand.ReassignPartitions(
                        List.of(new MetadataCommand.Reassignment(ORDERS, List.of(2)))));
        act();
        assertThat(hosted.all()).isEmpty();
        holds.step(true);

        assertThat(holds.list(List.of(entry().id())))
                .extracting(KeptReplica::endOffset)
                .containsExactly(5L);
        assertThat(undelete())
                .extracting(PartitionLog::logStartOffset, PartitionLog::logEndOffset)
                .containsExactly(0L, 5L);
    }

    @Test
    void aSegmentThatCannotBeMovedOnAFullDiskIsDeleted() throws IOException {
        assertThat(waiting()).hasSize(1);
        fillDisk();

        holds.step(true);

        assertThat(waiting()).isEmpty();
        assertThat(directory.kept().list()).isEmpty();
        assertThat(disk.usedBytes()).isLessThan(disk.faults().capacityBytes());
    }

    @Test
    void aSegmentWhoseMoveKeepsFailingWaitsOnlyUntilTheDiskIsFull() throws IOException {
        disk.faults().failForces(file -> file.toString().endsWith(KeptSegment.IN_LOG_DIRECTORY));
        holds.step(true);
        assertThat(waiting()).hasSize(1);

        // Records are rejected, but the reserve still takes small files.
        var _ = directory.diskSpace().shareOf("orders").exhausted();
        holds.step(true);

        assertThat(waiting()).isEmpty();
    }

    @Test
    void purgedRecordsDoNotComeBackFromAFullDisk() throws IOException {
        holds.step(false);
        submit(
                new MetadataCommand.ChangeKept(
                        new KeptStep.Erase(List.of(new KeptStep.Floor(ORDERS_ID, 0, 3)))));
        fillDisk();

        assertThatThrownBy(() -> holds.prepare(entry())).isInstanceOf(NoSpaceException.class);

        disk.faults().capacityBytes(1 << 30);
        assertThat(undelete().logStartOffset()).isEqualTo(3);
    }
}
