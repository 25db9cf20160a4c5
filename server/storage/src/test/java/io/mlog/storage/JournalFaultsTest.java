package io.mlog.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.fixtures.LogLines;
import io.mlog.storage.file.Damage;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.inspect.DumpLine;
import io.mlog.storage.inspect.FileDump;
import io.mlog.storage.journal.RoundHeader;
import io.mlog.storage.log.ProducerState;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import io.mlog.storage.segment.LogConfig;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A start with a corrupt journal, or with a replay that cannot finish, and the diagnosis. */
class JournalFaultsTest {
    private static final int BLOCK = RoundHeader.BLOCK_BYTES;

    private static void losePower(Disk disk) {
        disk.store = disk.store.crash(Crash.POWER, new SplittableRandom(1));
    }

    // ---- torn and corrupt rounds

    @Test
    void aTornLastRoundIsANoteAndIsNotReplayed() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            Disk disk = journaled.disk;
            journaled.produce(3);
            losePower(disk);
            disk.store.flipBit(journaled.files().getFirst(), 2 * BLOCK + 100, 0);

            Heard heard = Heard.checking(disk);
            disk.reopen();

            assertThat(heard.findings).isEmpty();
            assertThat(heard.notes)
                    .extracting(Damage::expected)
                    .containsExactlyInAnyOrder(
                            "the batches that the next start copies from the journal",
                            "a complete round");
            assertThat(disk.readAll()).isEqualTo(Disk.expected(0, 2));
            assertThat(disk.directory.hadCorruptJournal()).isFalse();
        }
    }

    @Test
    void aTornLastRoundIsLoggedWithItsFileAndPosition() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments();
                LogLines log = LogLines.of(JournalReplay.class)) {
            journaled.produce(3);
            losePower(journaled.disk);
            Path file = journaled.files().getFirst();
            journaled.disk.store.flipBit(file, 2 * BLOCK + 100, 0);

            journaled.disk.reopen();

            assertThat(log.has("invalid last write", file.toString(), "" + 2 * BLOCK)).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, BLOCK})
    void aTruncatedFileIsReportedAlthoughNoRoundFollows(int size) throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            Disk disk = journaled.disk;
            journaled.produce(3);
            losePower(disk);
            try (var file = disk.store.open(journaled.files().getFirst(), FileStore.Open.WRITE)) {
                file.truncate(size);
            }

            assertThat(Heard.checking(disk).findings).hasSize(1);
            disk.reopen();

            assertThat(disk.directory.hadCorruptJournal()).isTrue();
            assertThat(disk.readAll()).isEqualTo(Disk.expected(0, size / BLOCK));
        }
    }

    @Test
    void segmentsAfterAnEmptiedSegmentAreKeptIfTheJournalProvesThatItWasDurable()
            throws IOException {
        try (JournaledDisk journaled =
                new JournaledDisk(Disk.with(new LogConfig(8000, 1_000_000, 100, 100_000)))) {
            Disk disk = journaled.disk;
            for (int segment = 0; segment < 2; segment++) {
                disk.append("y".repeat(5000));
                disk.log.flush();
                assertThat(journaled.produce(1)).isOne();
            }
            Path partition = Disk.ROOT.resolve(disk.log.topicPartition().toString());
            Path first = new SegmentFiles(partition, 0).log();
            int firstBytes = disk.store.readFirst(first, 8000).remaining();
            ByteBuffer second = disk.store.readFirst(new SegmentFiles(partition, 2).log(), 8000);
            losePower(disk);
            try (var file = disk.store.open(first, FileStore.Open.WRITE)) {
                file.truncate(0);
            }

            disk.reopen();
            losePower(disk);
            disk.reopen();

            assertThat(
                            disk.store
                                    .readFirst(
                                            partition.resolve(
                                                    SegmentFiles.digits(0) + "-cut-1.log"),
                                            8000)
                                    .remaining())
                    .isEqualTo(firstBytes);
            assertThat(
                            disk.store.readFirst(
                                    partition.resolve(SegmentFiles.digits(2) + "-cut-1.log"), 8000))
                    .isEqualTo(second);
        }
    }

    /** Four rounds fill a file, so these are a file's first, middle and last rounds. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3, 4, 7})
    void aCorruptRoundBeforeAValidOneIsReported(int round) throws IOException {
        for (int position : new int[] {0, 20, 33, 100}) {
            try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
                Disk disk = journaled.disk;
                journaled.produce(9);
                losePower(disk);
                Path file = journaled.files().get(round / 4);
                disk.store.flipBit(file, round % 4 * BLOCK + position, 0);

                assertThat(Heard.checking(disk).findings).hasSize(1);
                disk.reopen();

                assertThat(disk.directory.hadCorruptJournal()).isTrue();
                assertThat(disk.readAll()).isEqualTo(Disk.expected(0, round));
                assertThat(disk.directory.guaranteedOffset(Disk.ORDERS, Disk.ORDERS_ID))
                        .isEqualTo(9);
            }
        }
    }

    @Test
    void entriesAfterCorruptionAreNotReplayedOverNewRecords() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            Disk disk = journaled.disk;
            journaled.produce(4);
            losePower(disk);
            disk.store.flipBit(journaled.files().getFirst(), BLOCK + 100, 0);
            disk.reopen();
            List<String> expected = Disk.expected(0, 1);
            expected.add(journaled.appendLarge());

            assertThat(journaled.after(Crash.POWER)).isEqualTo(expected);

            journaled.maintain();
            assertThat(journaled.format()).isEqualTo(1);
            assertThat(disk.store.list(Disk.ROOT.resolve("journal.corrupt.0"))).isNotEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0000000000.journal", "0000000001.journal"})
    void aMissingFileIsReportedAndCostsNothingThatTheSegmentsHave(String name) throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            Disk disk = journaled.disk;
            journaled.produce(9);
            disk.store.delete(JournaledDisk.JOURNAL.resolve(name));

            assertThat(journaled.after(Crash.PROCESS)).isEqualTo(Disk.expected(0, 9));
            assertThat(disk.directory.hadCorruptJournal()).isTrue();
        }
    }

    @Test
    void theLossOfTheStateAndItsCopyIsReportedAndCostsNothingThatTheSegmentsHave()
            throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            Disk disk = journaled.disk;
            journaled.produce(9);
            disk.store.delete(JournaledDisk.JOURNAL.resolve("state"));
            disk.store.delete(JournaledDisk.JOURNAL.resolve("state.copy"));

            assertThat(journaled.after(Crash.PROCESS)).isEqualTo(Disk.expected(0, 9));
            assertThat(disk.directory.hadCorruptJournal()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStateFileThatAPowerLossLeftUnderItsTemporaryNameIsUsed(boolean oldNameRemains)
            throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            Disk disk = journaled.disk;
            assertThat(journaled.produce(3)).isEqualTo(3);
            Path state = JournaledDisk.JOURNAL.resolve("state");
            disk.store.rename(state, state.resolveSibling("state.tmp"));
            disk.store.delete(state.resolveSibling("state.copy"));
            if (oldNameRemains) {
                disk.store.open(state, FileStore.Open.CREATE).close();
            }
            disk.store.syncDirectory(JournaledDisk.JOURNAL);

            assertThat(journaled.after(Crash.POWER)).isEqualTo(Disk.expected(0, 3));
            assertThat(disk.directory.hadCorruptJournal()).isFalse();
        }
    }

    @Test
    void recoveryPointsThatAPowerLossLeftUnderTheirTemporaryNameAreUsed() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            Disk disk = journaled.disk;
            disk.appendMany(3);
            disk.log.flush();
            disk.checkpoint();
            Path points = Disk.ROOT.resolve(Checkpoints.RECOVERY_POINTS);
            disk.store.rename(points, Disk.ROOT.resolve("recovery-point.tmp"));
            disk.store.delete(Disk.ROOT.resolve(Checkpoints.HIGH_WATERMARKS));
            disk.store.syncDirectory(Disk.ROOT);

            disk.crash(Crash.POWER);

            assertThat(disk.directory.guaranteedOffset(Disk.ORDERS, Disk.ORDERS_ID)).isEqualTo(3);
        }
    }

    @Test
    void aFileWithTheNameOfTheJournalIsRenamedAndKept() throws IOException {
        Disk disk = Disk.small();
        disk.store.open(JournaledDisk.JOURNAL, FileStore.Open.CREATE).close();

        try (JournaledDisk journaled = new JournaledDisk(disk)) {
            assertThat(journaled.produce(2)).isPositive();
            assertThat(disk.store.exists(Disk.ROOT.resolve("journal.corrupt.0"))).isTrue();
        }
    }

    @Test
    void aJournalThatCannotBeReadStopsTheStart() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            Disk disk = journaled.disk;
            journaled.produce(3);
            disk.faults().failReads(file -> file.toString().endsWith(".journal"));

            assertThatThrownBy(() -> disk.crash(Crash.POWER))
                    .hasMessageContaining("cannot read the journal in /data/journal");

            disk.faults().failReads(file -> false);
            assertThat(journaled.after(Crash.POWER)).isEqualTo(Disk.expected(0, 3));
        }
    }

    // ---- partitions that are not opened

    @Test
    void aPartitionThatCannotBeWrittenKeepsTheJournalUntilItIsReplayed() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            Disk disk = journaled.disk;
            journaled.produce(3);
            disk.faults().failWrites(disk.segment(0)::equals, 0);
            disk.stop(Crash.POWER);

            OpenedLog failed = disk.openFound();
            journaled.after(60_000);

            assertThat(failed).isInstanceOf(OpenedLog.Failed.class);
            assertThat(journaled.format()).isEqualTo(2);
            LogToOpen wanted = new LogToOpen(failed.partition(), disk.config, ProducerState.NONE);
            assertThat(disk.directory.openAgain(wanted)).isInstanceOf(OpenedLog.Failed.class);

            disk.faults().failWrites(file -> false, 0);
            disk.log = ((OpenedLog.Ready) disk.directory.openAgain(wanted)).log();
            assertThat(disk.readAll()).isEqualTo(Disk.expected(0, 3));
            journaled.maintain();
            assertThat(journaled.format()).isEqualTo(1);
        }
    }

    @Test
    void onAFullDiskTheSpareFilesMakeRoomForTheReplay() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            Disk disk = journaled.disk;
            journaled.produce(7);
            losePower(disk);
            disk.faults().capacityBytes(disk.store.usedBytes() + 200);

            disk.reopen();

            assertThat(disk.readAll()).isEqualTo(Disk.expected(0, 7));
        }
    }

    @Test
    void aStopBeforeTheLogsAreOpenKeepsTheJournal() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            journaled.produce(3);
            journaled.disk.stop(Crash.POWER);

            journaled.disk.directory.closeCleanly(Map.of());

            assertThat(journaled.after(Crash.POWER)).isEqualTo(Disk.expected(0, 3));
        }
    }

    @Test
    void aPartitionThatIsSetAsideKeepsItsRecords() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            Disk disk = journaled.disk;
            journaled.produce(3);
            long size = disk.sizeOf(disk.segment(0));
            disk.stop(Crash.POWER);

            Path aside = disk.directory.setAside(disk.directory.found().getFirst());
            journaled.maintain();
            losePower(disk);

            assertThat(journaled.format()).isEqualTo(1);
            assertThat(disk.sizeOf(aside.resolve(disk.segment(0).getFileName()))).isEqualTo(size);
        }
    }

    @Test
    void aPartitionWithCorruptMetadataIsReplayedToo() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            journaled.produce(3);
            journaled.disk.checkpoint();
            journaled.disk.store.flipBit(
                    Disk.LOG_DIR.resolve(PartitionDirectories.METADATA), 20, 0);

            assertThat(journaled.after(Crash.POWER)).isEqualTo(Disk.expected(0, 3));
        }
    }

    // ---- mlog dump

    @Test
    void aDumpShowsTheRoundsOfThePresentLapWithTheirRecords() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            journaled.produce(102);
            Path current = JournaledDisk.JOURNAL.resolve("0000000025.journal");
            List<DumpLine> lines = new ArrayList<>();
            FileDump dump = new FileDump(journaled.disk.store, true, _ -> List.of(), lines::add);

            assertThat(dump.run(current)).isZero();
            assertThat(lines)
                    .extracting(DumpLine::type)
                    .containsExactly(
                            "file",
                            "round",
                            "journalEntry",
                            "batch",
                            "record",
                            "round",
                            "journalEntry",
                            "batch",
                            "record");
            assertThat(lines.get(2).fields()).containsEntry("topic", "orders");
            assertThat(lines.get(7).fields()).containsEntry("baseOffset", 101L);

            journaled.disk.store.flipBit(current, 0, 0);
            assertThat(dump.run(current)).isEqualTo(1);

            lines.clear();
            dump.run(JournaledDisk.JOURNAL.resolve("state"));
            assertThat(lines).extracting(DumpLine::type).containsExactly("file", "journalState");
        }
    }
}
