package io.mlog.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.storage.Batches;
import io.mlog.storage.Disk;
import io.mlog.storage.JournaledDisk;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.log.ProducerState;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Rounds, checkpoints and the size of the journal. */
class JournalTest {
    private static List<Path> recordForces(Disk disk) {
        List<Path> forced = new ArrayList<>();
        disk.faults().failForces(file -> !forced.add(file));
        return forced;
    }

    @ParameterizedTest
    @EnumSource(Crash.class)
    void journaledRecordsSurviveWithoutAnFsyncOfTheirSegment(Crash crash) throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            List<Path> forced = recordForces(journaled.disk);

            assertThat(journaled.produce(5)).isEqualTo(5);

            assertThat(forced).noneMatch(file -> file.startsWith(Disk.LOG_DIR));
            assertThat(journaled.disk.log.flushedOffset()).isEqualTo(5);
            assertThat(journaled.after(crash)).isEqualTo(Disk.expected(0, 5));
            assertThat(journaled.disk.report.damages()).isEmpty();
        }
    }

    @Test
    void everyEmptySegmentIsFsyncedBeforeTheJournalContinuesIt() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            Disk disk = journaled.disk;
            disk.directory.deleteLog(disk.log);
            List<Path> forced = recordForces(disk);

            disk.log =
                    disk.directory.createLog(
                            Disk.ORDERS, Disk.ORDERS_ID, disk.config, ProducerState.NONE);
            assertThat(forced).as("of a new log").contains(disk.segment(0));

            journaled.produce(2);
            disk.log.rollIfOlder(Long.MAX_VALUE / 2, 1, 2);
            disk.log.flush();
            assertThat(forced).as("after a roll").contains(disk.segment(2));

            disk.log.restartAt(9);
            assertThat(forced).as("of a log that starts anew").contains(disk.segment(9));
        }
    }

    @Test
    void oneFsyncServesAllLogsOfARound() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            Disk disk = journaled.disk;
            PartitionLog[] logs = new PartitionLog[20];
            for (int i = 0; i < logs.length; i++) {
                logs[i] =
                        disk.directory.createLog(
                                new TopicPartition("other", i),
                                Disk.ORDERS_ID,
                                disk.config,
                                ProducerState.NONE);
                logs[i].append(Batches.batch(disk.nowMs.get(), "v"), 0, disk.nowMs.get());
            }
            List<Path> forced = recordForces(disk);

            assertThat(journaled.flush(logs)).isTrue();

            assertThat(forced).containsExactly(journaled.files().getFirst());
            assertThat(logs).allMatch(log -> log.flushedOffset() == 1);
        }
    }

    @Test
    void recordsCountAsDurableOnlyWhenTheirRoundHasEnded() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            PartitionLog log = journaled.disk.log;
            journaled.disk.appendMany(2);
            JournalRound round = Objects.requireNonNull(journaled.journal().begin(1));
            Runnable ending = Objects.requireNonNull(log.addTo(round, () -> {}));
            journaled.disk.appendMany(1);

            assertThat(round.write() && round.fsync()).isTrue();
            assertThat(log.flushedOffset()).isZero();
            ending.run();

            assertThat(log.flushedOffset()).isEqualTo(2);
        }
    }

    @Test
    void aLargeAppendBypassesTheJournalAndIsDurableBeforeLaterOffsets() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            journaled.produce(2);
            long written = journaled.journal().writtenBytes();
            journaled.disk.appendMany(100);

            assertThat(journaled.produce(1)).as("together with the large part").isZero();
            assertThat(journaled.journal().writtenBytes()).isEqualTo(written);
            assertThat(journaled.produce(2)).isEqualTo(2);

            assertThat(journaled.after(Crash.POWER)).isEqualTo(Disk.expected(0, 105));
        }
    }

    @Test
    void leaderEpochsThatOnlyTheJournalHasAreRecovered() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            Disk disk = journaled.disk;
            for (int epoch : new int[] {0, 3, 3, 7}) {
                disk.append(epoch, "v");
                assertThat(journaled.flush(disk.log)).isTrue();
                disk.checkpoint();
            }

            disk.crash(Crash.POWER);

            assertThat(disk.report.damages()).isEmpty();
            assertThat(disk.log.endOffsetOfEpoch(3).offset()).isEqualTo(3);
            assertThat(disk.log.latestEpoch()).isEqualTo(7);
        }
    }

    @ParameterizedTest
    @EnumSource(Crash.class)
    void spaceIsReusedAndEarlierLapsAreNotReplayed(Crash crash) throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            assertThat(journaled.produce(203)).isEqualTo(203);

            assertThat(journaled.journal().writtenBytes()).isGreaterThan(6L * Journal.MIN_BYTES);
            assertThat(journaled.journal().sizeBytes()).isLessThanOrEqualTo(Journal.MIN_BYTES);
            assertThat(journaled.after(crash)).isEqualTo(Disk.expected(0, 203));
            assertThat(journaled.disk.directory.hadCorruptJournal()).isFalse();
        }
    }

    @Test
    void whileCheckpointsFallBehindSegmentsAreFsynced() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            int taken = 0;
            for (int i = 0; i < 20; i++) {
                journaled.disk.appendMany(1);
                taken += journaled.flush(journaled.disk.log) ? 1 : 0;
            }

            assertThat(taken).as("rounds in the only file").isEqualTo(4);
            assertThat(journaled.produce(3)).as("after the checkpointer has run").isEqualTo(2);
            assertThat(journaled.after(Crash.POWER)).isEqualTo(Disk.expected(0, 23));
        }
    }

    @Test
    void aQuietLogIsFlushedAfterSomeSeconds() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            journaled.produce(2);

            journaled.after(5000);
            journaled.disk.crash(Crash.POWER);

            assertThat(journaled.disk.report.scannedBytes()).isZero();
            assertThat(journaled.disk.readAll()).isEqualTo(Disk.expected(0, 2));
        }
    }

    @Test
    void aCheckpointPausesBetweenLogsAndMovesTheHeadOnlyAfterTheLastOne() throws IOException {
        try (JournaledDisk journaled = new JournaledDisk(Disk.with(JournaledDisk.LARGE), 1 << 20)) {
            Disk disk = journaled.disk;
            PartitionLog other =
                    disk.directory.createLog(
                            new TopicPartition("other", 0),
                            Disk.ORDERS_ID,
                            disk.config,
                            ProducerState.NONE);
            journaled.produce(40);
            other.append(Batches.batch(disk.nowMs.get(), "v"), 0, disk.nowMs.get());
            journaled.flush(other);
            journaled.maintain();
            List<Path> forced = recordForces(disk);

            journaled.after(5000);
            assertThat(forced)
                    .contains(disk.segment(0))
                    .allMatch(file -> file.startsWith(Disk.LOG_DIR));

            journaled.maintain();
            assertThat(forced).as("woken early").allMatch(file -> file.startsWith(Disk.LOG_DIR));

            journaled.after(20);
            assertThat(forced).anyMatch(file -> file.startsWith(other.directory()));
            assertThat(forced.getLast()).isEqualTo(JournaledDisk.JOURNAL);
        }
    }

    @Test
    void filesThatAreNotNeededForAMinuteAreDeleted() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            journaled.produce(100);
            assertThat(journaled.files()).hasSizeGreaterThan(4);

            for (int minute = 0; minute < 3; minute++) {
                journaled.after(60_000);
            }

            assertThat(journaled.files()).hasSize(4);
            assertThat(journaled.produce(100)).isEqualTo(100);
            assertThat(journaled.after(Crash.POWER)).isEqualTo(Disk.expected(0, 200));
        }
    }

    @Test
    void theJournalTakesAnEighthOfTheFreeSpaceAtMost() throws IOException {
        Disk disk = Disk.with(JournaledDisk.LARGE);
        disk.faults().capacityBytes(4 << 20);
        try (JournaledDisk journaled = new JournaledDisk(disk, 1L << 30)) {
            assertThat(journaled.produce(500)).isEqualTo(500);

            assertThat(journaled.journal().sizeBytes()).isBetween(1L, (4L << 20) / 8);
        }
    }

    @Test
    void aNearlyFullDiskGetsNoJournalUntilThereIsSpace() throws IOException {
        Disk disk = Disk.with(JournaledDisk.LARGE);
        disk.faults().capacityBytes(500_000);
        try (JournaledDisk journaled = new JournaledDisk(disk)) {
            assertThat(journaled.produce(3)).isZero();
            assertThat(journaled.format()).isEqualTo(1);

            disk.faults().capacityBytes(Long.MAX_VALUE);
            journaled.after(1000);

            assertThat(journaled.produce(3)).isEqualTo(3);
            assertThat(journaled.after(Crash.POWER)).isEqualTo(Disk.expected(0, 6));
        }
    }

    @Test
    void afterAFailedFsyncOfTheJournalSegmentsAreFsyncedUntilThereIsANewOne() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            journaled.produce(2);
            journaled.disk.faults().failForces(file -> file.toString().endsWith(".journal"));

            assertThat(journaled.produce(2)).isZero();
            assertThat(journaled.disk.log.flushedOffset()).isEqualTo(4);
            assertThat(journaled.format()).as("the journal is removed").isEqualTo(1);

            journaled.disk.faults().failForces(file -> false);
            journaled.after(30_000);
            assertThat(journaled.produce(2)).isEqualTo(2);
            assertThat(journaled.after(Crash.POWER)).isEqualTo(Disk.expected(0, 6));
        }
    }

    @Test
    void entriesAreKeptWhenTheFsyncOfTheirSegmentFails() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            Disk disk = journaled.disk;
            journaled.produce(3);
            disk.faults().failForces(disk.segment(0)::equals);

            journaled.after(5000);
            disk.faults().failForces(file -> false); // The next fsync would report success.
            journaled.after(60_000);

            assertThat(disk.log.offlineReason()).isPresent();
            assertThatThrownBy(() -> disk.appendMany(1)).isInstanceOf(MlogException.class);
            disk.directory.closeCleanly(Map.of());
            assertThat(journaled.format()).isEqualTo(2);
            assertThat(journaled.after(Crash.POWER)).isEqualTo(Disk.expected(0, 3));
        }
    }

    @Test
    void bytesThatThePageCacheHasLostAreNotJournaled() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            Disk disk = journaled.disk;
            disk.appendMany(1);
            try (StoreFile segment = disk.store.open(disk.segment(0), FileStore.Open.WRITE)) {
                segment.write(ByteBuffer.allocate(10), 70);
            }

            JournalRound round = Objects.requireNonNull(journaled.journal().begin(1));

            assertThat(disk.log.addTo(round, () -> {})).isNull();
            assertThat(round.isEmpty()).isTrue();
        }
    }

    @Test
    void aRoundDoesNotReadASmallAppendFromItsSegment() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            journaled.produce(1);
            long read = journaled.disk.store.readBytes();

            assertThat(journaled.produce(2)).isEqualTo(2);

            assertThat(journaled.disk.store.readBytes()).isEqualTo(read);
            assertThat(journaled.after(Crash.POWER)).isEqualTo(Disk.expected(0, 3));
        }
    }

    @Test
    void neitherARoundNorAConsumerReadsSeveralRecentAppendsFromTheSegment() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            Disk disk = journaled.disk;
            journaled.produce(1);
            long read = disk.store.readBytes();

            disk.appendMany(2);

            assertThat(journaled.flush(disk.log)).isTrue();
            assertThat(disk.readFrom(1)).isEqualTo(Disk.expected(1, 3));
            assertThat(disk.store.readBytes()).isEqualTo(read);
        }
    }

    @Test
    void theCopyOfATruncatedAppendIsNotServedWhenNoNewCopyReplacesIt() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            Disk disk = journaled.disk;
            journaled.produce(1);
            disk.append("old");
            disk.log.truncateTo(1);
            Journal journal = journaled.journal();
            journal.failed(Objects.requireNonNull(journal.ring()), new IOException("injected"));

            disk.append("new");

            assertThat(disk.readFrom(1)).containsExactly("1=new");
        }
    }

    @Test
    void theCopyOfATruncatedAppendIsNotJournaled() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            Disk disk = journaled.disk;
            journaled.produce(1);
            disk.append("old");
            disk.log.truncateTo(1);
            disk.log.flush();
            disk.append("new");

            assertThat(journaled.flush(disk.log)).isTrue();

            assertThat(journaled.after(Crash.POWER)).endsWith("1=new");
        }
    }

    @Test
    void newFilesAreFilledWithZerosUnlessRoundsAreLarge() throws IOException {
        assertThat(writesToAddAFile("small")).isGreaterThan(1);
        assertThat(writesToAddAFile("x".repeat(20_000))).isOne();
    }

    /** Journals this value until the ring needs its second file, which has 1 MiB. */
    private static int writesToAddAFile(String value) throws IOException {
        try (JournaledDisk journaled = new JournaledDisk(Disk.with(JournaledDisk.LARGE), 8 << 20)) {
            Disk disk = journaled.disk;
            while (journaled.journal().writtenBytes() < 512 << 10) {
                disk.append(value);
                assertThat(journaled.flush(disk.log)).isTrue();
            }
            List<Path> written = new ArrayList<>();
            disk.faults().failWrites(file -> !written.add(file), 0);

            for (int piece = 1; piece < 4; piece++) {
                journaled.after(5);
            }

            assertThat(disk.sizeOf(journaled.files().get(1))).isEqualTo(1 << 20);
            return written.size();
        }
    }

    @Test
    void indexEntriesOfJournaledRecordsAreWrittenWhenTheirSegmentIsFlushed() throws IOException {
        try (JournaledDisk journaled = new JournaledDisk(Disk.with(JournaledDisk.LARGE), 1 << 20)) {
            Disk disk = journaled.disk;
            Path index = new SegmentFiles(Disk.LOG_DIR, 0).index();
            journaled.produce(5);
            journaled.after(5000);
            long before = disk.sizeOf(index);
            journaled.produce(5);

            disk.checkpoint();
            assertThat(disk.sizeOf(index)).isEqualTo(before);

            journaled.after(5000);
            assertThat(disk.sizeOf(index)).isGreaterThan(before);
        }
    }

    @Test
    void theFormatIs2ExactlyWhileThereIsAJournal() throws IOException {
        Disk disk = Disk.with(JournaledDisk.LARGE);
        assertThat(disk.store.exists(JournaledDisk.JOURNAL)).isFalse();
        try (JournaledDisk journaled = new JournaledDisk(disk)) {
            journaled.produce(2);
            assertThat(journaled.format()).isEqualTo(2);

            disk.crash(Crash.POWER);
            assertThat(journaled.format()).isEqualTo(2);
            journaled.maintain();
            assertThat(journaled.format()).isEqualTo(1);

            journaled.activate();
            assertThat(journaled.produce(2)).isEqualTo(2);
            disk.stopCleanly();
            assertThat(journaled.format()).isEqualTo(1);
            assertThat(disk.store.exists(JournaledDisk.JOURNAL)).isFalse();
            assertThat(journaled.after(Crash.POWER)).isEqualTo(Disk.expected(0, 4));
            assertThat(disk.report.clean()).isTrue();
        }
    }

    @Test
    void otherFilesInADirectoryOfThatNameAreLeftAlone() throws IOException {
        Disk disk = Disk.with(JournaledDisk.LARGE);
        Path notes = JournaledDisk.JOURNAL.resolve("notes.txt");
        disk.store.createDirectories(JournaledDisk.JOURNAL);
        disk.store.open(notes, FileStore.Open.CREATE).close();
        try (JournaledDisk journaled = new JournaledDisk(disk)) {
            assertThat(journaled.produce(2)).isEqualTo(2);

            disk.stopCleanlyAndReopen();

            assertThat(disk.store.list(JournaledDisk.JOURNAL)).containsExactly(notes);
        }
    }
}
