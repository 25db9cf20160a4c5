package io.mlog.storage;

import static io.mlog.storage.Disk.ORDERS;
import static io.mlog.storage.Disk.ORDERS_ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.TopicIdPartition;
import io.mlog.model.TopicPartition;
import io.mlog.storage.file.PartitionName;
import io.mlog.storage.inspect.DumpLine;
import io.mlog.storage.inspect.FileDump;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Logs become kept directories and come back. */
final class KeptTransitionsTest {
    private static final TopicIdPartition ID = new TopicIdPartition(ORDERS_ID, 0);

    private static void keep(Disk disk, long highWatermark, int exactEpoch) throws IOException {
        KeptTransitions transitions = disk.directory.keptTransitions();
        transitions.keep(transitions.close(disk.log, highWatermark, exactEpoch));
    }

    private static OpenedLog bringBack(Disk disk, String name) throws IOException {
        FoundPartition found =
                disk.directory
                        .keptTransitions()
                        .bringBack(new PartitionName(new TopicPartition(name, 0), ORDERS_ID));
        OpenedLog opened =
                disk.directory.openAgain(new LogToOpen(found, disk.config, disk.producers));
        if (opened instanceof OpenedLog.Ready ready) {
            disk.log = ready.log();
        }
        return opened;
    }

    @ParameterizedTest
    @EnumSource(Crash.class)
    void aCrashAtAnyStepOfKeepingLosesNoJournaledRecord(Crash crash) throws IOException {
        for (int changes = 0; ; changes++) {
            try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
                Disk disk = journaled.disk;
                assertThat(journaled.produce(6)).isGreaterThan(3);
                disk.faults().breakAfterChanges(changes);
                try {
                    keep(disk, 6, 0);
                } catch (IOException _) {
                    // The disk has broken.
                }
                boolean broken = disk.faults().hasBroken();
                disk.faults().breakAfterChanges(Long.MAX_VALUE);
                disk.stop(crash);
                for (FoundPartition left : disk.directory.found()) {
                    disk.directory
                            .keptTransitions()
                            .keep(disk.directory.keptTransitions().closed(left));
                }
                disk.directory.closeCleanly(Map.of());
                disk.stop(Crash.POWER);

                bringBack(disk, "orders");

                assertThat(disk.readAll()).as("change " + changes).isEqualTo(Disk.expected(0, 6));
                if (!broken) {
                    return;
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"orders,POWER", "orders,PROCESS", "other,TORN", "other,POWER"})
    void aCrashAtAnyStepOfTheReturnShowsOnlyCommittedRecords(String name, Crash crash)
            throws IOException {
        for (int changes = 0; ; changes++) {
            try (JournaledDisk journaled = new JournaledDisk(Disk.small())) {
                Disk disk = journaled.disk;
                journaled.produce(25);
                disk.checkpoint();
                disk.log.advanceLogStart(12);
                keep(disk, 17, 0);
                disk.faults().breakAfterChanges(changes);
                try {
                    bringBack(disk, name);
                } catch (IOException _) {
                    // The disk has broken.
                }
                boolean broken = disk.faults().hasBroken();
                disk.faults().breakAfterChanges(Long.MAX_VALUE);
                disk.stop(crash);

                OpenedLog opened =
                        disk.directory.kept().has(ID) ? bringBack(disk, name) : disk.openFound();
                disk.log = ((OpenedLog.Ready) opened).log();

                assertThat(disk.readAll()).as("change " + changes).isEqualTo(Disk.expected(12, 17));
                assertThat(disk.log.isCorrupt()).isFalse();
                assertThat(disk.directory.highWatermark(disk.log)).isEqualTo(17);
                if (!broken) {
                    assertThat(
                                    disk.directory.guaranteedOffset(
                                            disk.log.topicPartition(), ORDERS_ID))
                            .isEqualTo(17);
                    return;
                }
            }
        }
    }

    @Test
    void theJournalDoesNotReplayTruncatedRecordsIntoAReturnedLog() throws IOException {
        try (JournaledDisk journaled = JournaledDisk.withLargeSegments()) {
            Disk disk = journaled.disk;
            journaled.produce(6);
            keep(disk, 3, 0);
            bringBack(disk, "orders");
            disk.append(1, "new");
            journaled.flush(disk.log);

            assertThat(journaled.after(Crash.POWER)).hasSize(4).endsWith("3=new");
        }
    }

    @Test
    void aLogOutsideTheIsrSavesTheRecordsThatItTruncates() throws IOException {
        try (Disk disk = Disk.small()) {
            disk.appendMany(5);
            keep(disk, 2, KeptState.NOT_EXACT);
            disk.directory.kept().update(ID, KeptState::leftIsr);

            bringBack(disk, "orders");

            assertThat(disk.readAll()).isEqualTo(Disk.expected(0, 2));
            assertThat(disk.store.list(Disk.LOG_DIR))
                    .filteredOn(SegmentFiles::isCutFile)
                    .hasSize(1);
        }
    }

    @Test
    void aDirectoryWithOnlySomeSegmentsComesBackAtTheirOffsets() throws IOException {
        try (Disk disk = Disk.small()) {
            disk.appendMany(30);
            keep(disk, 0, KeptState.NOT_EXACT);
            Path kept = disk.directory.kept().path(ID);
            List<SegmentFiles> segments = SegmentFiles.list(disk.store, kept, "");
            for (Path file : disk.store.list(kept)) {
                if (!file.toString().endsWith(".log") || file.equals(segments.getFirst().log())) {
                    disk.store.delete(file);
                }
            }
            long start = segments.get(1).baseOffset() + 1;
            disk.directory.kept().update(ID, state -> state.startingAt(start));
            assertThat(disk.directory.kept().describe(ID))
                    .extracting(KeptLog::startOffset, KeptLog::endOffset, KeptLog::lastEpoch)
                    .containsExactly(start, 30L, 0);

            bringBack(disk, "other");

            assertThat(disk.readAll()).isEqualTo(Disk.expected(start, 30));
            assertThat(disk.log.isCorrupt()).isFalse();
            assertThat(disk.log.epochForOffset(start)).isZero();
        }
    }

    @Test
    void aKeptLogThatHasLostItsEndSaysSo() throws IOException {
        try (Disk disk = Disk.small()) {
            disk.appendMany(30);
            keep(disk, 30, 0);
            SegmentFiles last =
                    SegmentFiles.list(disk.store, disk.directory.kept().path(ID), "").getLast();
            disk.store.delete(last.log());

            assertThat(disk.directory.kept().describe(ID))
                    .extracting(KeptLog::endOffset, KeptLog::committedOffset)
                    .containsExactly(last.baseOffset(), 30L);
        }
    }

    @Test
    void aStartReadsNoFileOfAKeptDirectoryAndToolsAcceptIt() throws IOException {
        try (Disk disk = Disk.small()) {
            disk.appendMany(5);
            keep(disk, 5, 0);
            disk.directory.closeCleanly(Map.of());
            assertThat(Heard.checking(disk).findings).isEmpty();
            List<DumpLine> lines = new ArrayList<>();
            new FileDump(disk.store, false, _ -> List.of(), lines::add)
                    .run(disk.directory.kept().path(ID).resolve(KeptState.FILE));
            assertThat(lines.toString()).contains("highWatermark");
            disk.stop(Crash.POWER);
            List<Path> reads = new ArrayList<>();
            disk.faults().failReads(file -> !reads.add(file));

            disk.directory.readAhead(Runnable::run);

            assertThat(disk.directory.found()).isEmpty();
            assertThat(reads).isEmpty();
        }
    }

    @Test
    void keepingAnEmptyLogNeedsNoMoreFsyncsThanDeletingIt() throws IOException {
        try (Disk disk = Disk.small()) {
            List<Path> synced = new ArrayList<>();
            disk.faults().failForces(file -> !synced.add(file));

            keep(disk, 0, 0);

            assertThat(synced).isEqualTo(List.of(Disk.ROOT));
            assertThat(disk.directory.kept().list()).containsExactly(ID);
            assertThat(disk.store.exists(Disk.ROOT.resolve(ORDERS.toString()))).isFalse();
        }
    }
}
