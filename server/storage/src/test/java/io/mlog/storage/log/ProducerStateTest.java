package io.mlog.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.records.BatchHeader;
import io.mlog.storage.Batches;
import io.mlog.storage.Disk;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import io.mlog.storage.segment.LogConfig;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProducerStateTest {
    /** The last sequence of one producer, and how it came to be known. */
    private static final class LastSequence implements ProducerState {
        long last = -1;
        int replayed;
        long restoredAt = -1;
        boolean refusing;

        @Override
        public byte[] snapshot() {
            return ByteBuffer.allocate(8).putLong(last).array();
        }

        @Override
        public Set<Long> lastMarkers() {
            return Set.of();
        }

        @Override
        public void forgetOpenTransactions() {}

        @Override
        public void reset() {
            last = -1;
            restoredAt = -1;
        }

        @Override
        public void restore(long offset, ByteBuffer snapshot) {
            if (refusing) {
                throw new IllegalArgumentException("refused by the test");
            }
            last = snapshot.getLong();
            restoredAt = offset;
        }

        @Override
        public Map<Long, Long> lastBatchesBelow(long offset) {
            return Map.of();
        }

        @Override
        public void replay(ByteBuffer header, int at) {
            last = BatchHeader.baseSequence(header, at);
            replayed++;
        }
    }

    private static Disk disk(LastSequence producers) throws IOException {
        Disk disk = Disk.small();
        disk.producers = producers;
        disk.crash(Crash.PROCESS);
        return disk;
    }

    private static void append(Disk disk, LastSequence producers, int count) {
        for (int i = 0; i < count; i++) {
            int sequence = (int) disk.log.logEndOffset();
            disk.log.append(Batches.batch(9, sequence, 0, Disk.value(sequence)), 0, 0);
            producers.last = sequence;
        }
    }

    @Test
    void afterACrashTheStateIsThatOfTheRecoveredLog() throws IOException {
        for (int count = 0; count < 60; count += 7) {
            LastSequence producers = new LastSequence();
            try (Disk disk = disk(producers)) {
                append(disk, producers, count);
                disk.log.flush();
                append(disk, producers, 13);

                disk.crash(Crash.POWER);

                assertThat(producers.last).isEqualTo(count - 1);
            }
        }
    }

    @Test
    void onlyTheBatchesBehindTheYoungestSnapshotAreReplayed() throws IOException {
        LastSequence producers = new LastSequence();
        try (Disk disk = disk(producers)) {
            append(disk, producers, 95);
            disk.log.flush();

            disk.crash(Crash.PROCESS);

            assertThat(producers.last).isEqualTo(94);
            assertThat(producers.replayed).isLessThan(10);
            assertThat(producers.restoredAt).isGreaterThan(80);
        }
    }

    @Test
    void aSnapshotIsTakenWithinTheIntervalEvenWhenNoSegmentIsRolled() throws IOException {
        LastSequence producers = new LastSequence();
        try (Disk disk = disk(producers)) {
            disk.log.updateConfig(new LogConfig(1 << 20, 1_000_000, 100, 1500));
            for (int i = 0; i < 100; i++) {
                append(disk, producers, 1);
                disk.log.flush();
            }

            disk.crash(Crash.PROCESS);

            assertThat(producers.last).isEqualTo(99);
            assertThat(producers.replayed).isLessThanOrEqualTo(16);
        }
    }

    @Test
    void aCleanStopSavesTheStateAndNothingIsReplayed() throws IOException {
        LastSequence producers = new LastSequence();
        try (Disk disk = disk(producers)) {
            append(disk, producers, 25);
            disk.log.flush();

            disk.stopCleanlyAndReopen();

            assertThat(producers.last).isEqualTo(24);
            assertThat(producers.restoredAt).isEqualTo(25);
            assertThat(producers.replayed).isZero();
        }
    }

    @Test
    void aDamagedOrRefusedSnapshotIsReplacedByTheOneBeforeOrTheBatches() throws IOException {
        LastSequence producers = new LastSequence();
        try (Disk disk = disk(producers)) {
            append(disk, producers, 50);
            disk.log.flush();
            append(disk, producers, 45);
            disk.log.flush();
            List<Path> snapshots = snapshots(disk);
            assertThat(snapshots).hasSize(2);
            disk.store.flipBit(snapshots.get(1), 20, 0);

            disk.crash(Crash.PROCESS);
            assertThat(producers.last).isEqualTo(94);

            for (Path snapshot : snapshots(disk)) {
                disk.store.delete(snapshot);
            }
            disk.crash(Crash.PROCESS);
            assertThat(producers.last).isEqualTo(94);
            assertThat(producers.restoredAt).isEqualTo(-1);

            producers.refusing = true;
            disk.stopCleanlyAndReopen();
            assertThat(producers.last).isEqualTo(94);
            assertThat(producers.restoredAt).isEqualTo(-1);
        }
    }

    @Test
    void aSnapshotThatARollReplacesIsDeletedDurably() throws IOException {
        LastSequence producers = new LastSequence();
        try (Disk disk = disk(producers)) {
            append(disk, producers, 50);
            disk.log.flush();
            Path oldest = snapshots(disk).getFirst();
            for (int roll = 0; roll < 2; roll++) {
                append(disk, producers, 50);
                disk.log.flush();
            }

            assertThat(disk.store.crash(Crash.POWER, new SplittableRandom(1)).exists(oldest))
                    .isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSnapshotThatAFileSystemRepairTurnedIntoADirectoryIsRebuilt(boolean empty)
            throws IOException {
        LastSequence producers = new LastSequence();
        try (Disk disk = disk(producers)) {
            append(disk, producers, 50);
            disk.log.flush();
            Path snapshot = snapshots(disk).getLast();
            disk.store.delete(snapshot);
            disk.store.createDirectories(empty ? snapshot : snapshot.resolve("other"));

            disk.crash(Crash.PROCESS);

            assertThat(producers.last).isEqualTo(49);
            assertThat(disk.store.isDirectory(snapshot)).isFalse();
        }
    }

    @Test
    void truncationTakesTheStateBackToWhereTheLogEnds() throws IOException {
        for (int to = 0; to < 60; to += 5) {
            LastSequence producers = new LastSequence();
            try (Disk disk = disk(producers)) {
                append(disk, producers, 30);
                disk.log.flush();
                append(disk, producers, 30);
                disk.log.flush();

                disk.log.truncateTo(to);

                assertThat(producers.last).isEqualTo(to - 1);
                for (Path snapshot : snapshots(disk)) {
                    assertThat(snapshot.toString())
                            .isLessThanOrEqualTo(
                                    Disk.LOG_DIR
                                            + "/producers-"
                                            + SegmentFiles.digits(to)
                                            + ".snapshot");
                }
            }
        }
    }

    @Test
    void aSnapshotThatIsFoundAtTheStartIsMadeDurableBeforeRetentionReliesOnIt() throws IOException {
        LastSequence producers = new LastSequence();
        try (Disk disk = disk(producers)) {
            append(disk, producers, 5);
            disk.log.roll();
            disk.log.flush();
            disk.crash(Crash.PROCESS);
            disk.log.producerBase().recover();

            dropUpToTheBase(disk);
            disk.crash(Crash.POWER);

            assertThat(disk.log.logStartOffset()).isEqualTo(5);
            assertThat(producers.last).isEqualTo(4);
        }
    }

    @Test
    void aCleanStopDoesNotReplaceTheBaseWithAFileThatIsNotDurable() throws IOException {
        LastSequence producers = new LastSequence();
        try (Disk disk = disk(producers)) {
            append(disk, producers, 5);
            disk.log.roll();
            dropUpToTheBase(disk);

            disk.stopCleanlyAndReopen();
            disk.store.syncDirectory(Disk.LOG_DIR);
            disk.crash(Crash.POWER);

            assertThat(disk.log.logStartOffset()).isEqualTo(5);
            assertThat(producers.last).isEqualTo(4);
        }
    }

    /** As local retention does after an upload of everything. */
    private static void dropUpToTheBase(Disk disk) throws IOException {
        ProducerBase base = disk.log.producerBase();
        if (base.prepareAdvance()) {
            base.advance(disk.log.logEndOffset());
        }
        disk.log.advanceLogStart(base.offset());
        disk.checkpoint();
    }

    private static List<Path> snapshots(Disk disk) throws IOException {
        return disk.store.list(Disk.LOG_DIR).stream()
                .filter(file -> file.toString().endsWith(ProducerSnapshots.ENDING))
                .toList();
    }
}
