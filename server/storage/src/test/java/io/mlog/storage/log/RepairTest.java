package io.mlog.storage.log;

import static io.mlog.storage.log.BatchSource.Kind.IN_SYNC;
import static io.mlog.storage.log.BatchSource.Kind.OUT_OF_SYNC;
import static io.mlog.storage.log.BatchSource.Kind.STORE;
import static io.mlog.storage.log.LogRepair.Loss.ACCEPT;
import static io.mlog.storage.log.LogRepair.Loss.FORCE;
import static io.mlog.storage.log.LogRepair.Loss.REPORT;
import static io.mlog.storage.log.Repairing.UNREACHABLE;
import static io.mlog.storage.log.Repairing.assertIntact;
import static io.mlog.storage.log.Repairing.content;
import static io.mlog.storage.log.Repairing.fileOf;
import static io.mlog.storage.log.Repairing.flip;
import static io.mlog.storage.log.Repairing.repair;
import static io.mlog.storage.log.Repairing.saved;
import static io.mlog.storage.log.Repairing.savedFiles;
import static io.mlog.storage.log.Repairing.source;
import static io.mlog.storage.log.Repairing.write;
import static io.mlog.storage.log.Repairing.zero;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.MlogException;
import io.mlog.model.OffsetGap;
import io.mlog.records.BatchHeader;
import io.mlog.records.Codec;
import io.mlog.records.GapBatch;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.storage.Batches;
import io.mlog.storage.Disk;
import io.mlog.storage.Heard;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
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
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The logs have 25 records in three segments, and a new leader epoch at every eighth offset. */
final class RepairTest {
    private static final int RECORDS = 25;

    enum Fault {
        FLIPPED_BIT,
        ZEROED_BLOCK,
        TRUNCATED,
        DELETED,
        UNREADABLE
    }

    static Stream<Arguments> faults() {
        List<Arguments> all = new ArrayList<>();
        for (Fault fault : Fault.values()) {
            for (int offset : List.of(0, 12, 24)) {
                for (String ending : List.of(".log", ".idx", ".timeidx")) {
                    all.add(Arguments.of(fault, offset, ending, true));
                    if (fault != Fault.UNREADABLE) {
                        all.add(Arguments.of(fault, offset, ending, false));
                    }
                }
            }
        }
        // The indexes of the active segment are checked once it is closed.
        return all.stream()
                .filter(each -> !each.get()[1].equals(24) || each.get()[2].equals(".log"));
    }

    @ParameterizedTest(name = "{0} at offset {1} in {2}, running: {3}")
    @MethodSource("faults")
    void everyFaultOfEveryFileIsRepaired(Fault fault, int offset, String ending, boolean running)
            throws IOException {
        try (Disk disk = filled();
                Disk peer = filled()) {
            disk.stopCleanlyAndReopen();
            if (!running) {
                disk.stopCleanly();
            }
            Path file = Path.of(fileOf(disk, offset).toString().replace(".log", ending));
            strike(disk, file, fault);
            if (!running) {
                disk.reopen();
            }
            disk.log.scrubAll(300, _ -> {});
            if (!ending.equals(".log")) {
                assertThat(disk.log.isCorrupt()).isFalse();
            }

            assertThat(repair(disk, REPORT, source(IN_SYNC, peer)).missing()).isEmpty();

            disk.faults().failReads(_ -> false);
            assertThat(disk.readAll()).isEqualTo(Disk.expected(0, RECORDS));
            assertThat(savedFiles(disk)).isEmpty();
            assertIntact(disk);
            assertThat(disk.readAll()).isEqualTo(Disk.expected(0, RECORDS));
        }
    }

    private static void strike(Disk disk, Path path, Fault fault) throws IOException {
        int size = (int) disk.sizeOf(path);
        switch (fault) {
            case FLIPPED_BIT -> disk.store.flipBit(path, size / 2, 1);
            case ZEROED_BLOCK -> write(disk, path, size / 3, ByteBuffer.allocate(size / 3));
            case TRUNCATED -> {
                try (StoreFile file = disk.store.open(path, FileStore.Open.WRITE)) {
                    file.truncate(size / 2);
                }
            }
            case DELETED -> disk.store.delete(path);
            case UNREADABLE -> disk.faults().failReads(path::equals);
        }
    }

    @Test
    void aFirstSegmentThatIsMissingAfterACrashDoesNotRaiseTheLogStartOffset() throws IOException {
        try (Disk disk = filled();
                Disk peer = filled()) {
            disk.checkpoint();
            disk.store.delete(disk.segment(0));
            disk.crash(Crash.PROCESS);

            repair(disk, REPORT, source(IN_SYNC, peer));

            assertThat(disk.readAll()).isEqualTo(Disk.expected(0, RECORDS));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFirstSegmentThatIsDeletedWithItsIndexesAfterACrashIsRepaired(boolean afterRetention)
            throws IOException {
        try (Disk disk = filled();
                Disk peer = filled()) {
            disk.checkpoint();
            if (afterRetention) {
                expireFirstSegments(disk);
                disk.log.reapDeleted();
            }
            long start = disk.log.logStartOffset();
            disk.store.delete(new SegmentFiles(Disk.LOG_DIR, start).renameAway(disk.store));
            disk.stop(Crash.PROCESS);
            disk.directory.close();
            assertThat(Heard.checking(disk).findings.toString())
                    .contains("begins at offset " + start + " or below");
            disk.reopen();

            assertThat(disk.log.logStartOffset()).isEqualTo(start);
            repair(disk, REPORT, source(IN_SYNC, peer));

            assertThat(disk.readAll()).isEqualTo(Disk.expected(start, RECORDS));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void segmentsThatRetentionDeletedAreNotMissingAfterTwoCrashes(boolean unlinked)
            throws IOException {
        try (Disk disk = filled()) {
            disk.checkpoint();
            expireFirstSegments(disk);
            if (unlinked) {
                disk.log.reapDeleted();
            }
            long start = disk.log.logStartOffset();

            disk.stop(Crash.PROCESS);
            disk.directory.close();
            assertThat(Heard.checking(disk).findings).isEmpty();
            disk.reopen();
            disk.crash(Crash.PROCESS);

            assertThat(disk.log.corruptions()).isEmpty();
            assertThat(disk.log.logStartOffset()).isEqualTo(start);
        }
    }

    private static void expireFirstSegments(Disk disk) {
        assertThat(disk.log.deleteExpired(new RetentionLimits(-1, 1, RECORDS / 2), 0, 0))
                .isPositive();
    }

    @Test
    void segmentsThatRetentionDeletedBeforeACrashAreNotMissingAfterAStopWithoutRecovery()
            throws IOException {
        try (Disk disk = filled()) {
            disk.checkpoint();
            assertThat(disk.log.deleteExpired(new RetentionLimits(-1, 1, RECORDS / 2), 0, 0))
                    .isPositive();
            disk.log.flush();
            long start = disk.log.logStartOffset();
            disk.stop(Crash.PROCESS);
            disk.directory.closeCleanly(Map.of());

            disk.reopen();

            assertThat(disk.log.isCorrupt()).isFalse();
            assertThat(disk.readAll()).isEqualTo(Disk.expected(start, RECORDS));
        }
    }

    @Test
    void aFlippedBitAnywhereInABatchCostsOnlyThatBatch() throws IOException {
        for (int index = 0; index < Batches.batch(0, Disk.value(0)).remaining(); index++) {
            try (Disk disk = filled()) {
                flip(disk, 4, index);
                assertThat(repair(disk, REPORT).missing())
                        .as("byte %d", index)
                        .containsExactly(new OffsetGap(4, 5));
            }
        }
    }

    @Test
    void replicasThatAreCorruptAtDifferentOffsetsRepairEachOther() throws IOException {
        try (Disk first = filled();
                Disk second = filled()) {
            zero(first, 5);
            zero(first, 2);
            zero(second, 6);
            flip(second, 3, 7);
            second.log.scrubAll(300, _ -> {});

            assertThat(repair(first, REPORT, source(IN_SYNC, second)).missing()).isEmpty();
            assertThat(repair(second, REPORT, source(IN_SYNC, first)).missing()).isEmpty();

            assertThat(first.readAll()).isEqualTo(Disk.expected(0, RECORDS));
            assertThat(second.readAll()).isEqualTo(Disk.expected(0, RECORDS));
        }
    }

    @Test
    void aDivergedBatchWithAValidChecksumIsNeverTaken() throws IOException {
        try (Disk disk = filled();
                Disk stale = Disk.small()) {
            for (int offset = 0; offset < RECORDS; offset++) {
                stale.append(0, offset < 8 ? Disk.value(offset) : "diverged");
            }
            zero(disk, 12);

            assertThat(repair(disk, REPORT, source(OUT_OF_SYNC, stale)).missing())
                    .containsExactly(new OffsetGap(12, 13));
            assertThat(repair(disk, REPORT, source(IN_SYNC, stale)).obstacle())
                    .contains("offset 12 on n2");
            assertThat(disk.log.isCorrupt()).isTrue();
        }
    }

    @Test
    void aSavedFileIsASource() throws IOException {
        try (Disk disk = filled()) {
            disk.log.setAsideFrom(10);
            zero(disk, 12);

            repair(disk, REPORT, saved(disk));

            assertThat(disk.readAll()).isEqualTo(Disk.expected(0, RECORDS));
        }
    }

    @Test
    void aSavedFileWithOtherRecordsInTheSameEpochsIsNoSource() throws IOException {
        try (Disk disk = filled()) {
            disk.log.setAsideFrom(10);
            disk.log.truncateTo(10);
            for (int i = 0; i < 5; i++) {
                disk.append(1, "copied again");
            }
            zero(disk, 12);

            assertThat(repair(disk, REPORT, saved(disk)).missing())
                    .containsExactly(new OffsetGap(12, 13));
        }
    }

    @Test
    void aGapInTheStoreIsNoCopy() throws IOException {
        try (Disk disk = filled()) {
            zero(disk, 2);
            ByteBuffer gap = ByteBuffer.allocate(BatchHeader.SIZE);
            GapBatch.put(gap, 0, 0, 8, 0);

            assertThat(
                            repair(disk, REPORT, new BatchSource("store", STORE, (_, _) -> gap))
                                    .missing())
                    .containsExactly(new OffsetGap(2, 3));
        }
    }

    @Test
    void nothingBelowTheLogStartOffsetIsRestored() throws IOException {
        try (Disk disk = filled();
                Disk peer = filled()) {
            disk.log.advanceLogStart(4);
            write(disk, disk.segment(0), 250, ByteBuffer.allocate(300));

            repair(disk, REPORT, source(IN_SYNC, peer));

            assertThat(disk.readAll()).isEqualTo(Disk.expected(4, RECORDS));
            ByteBuffer file = content(disk, disk.segment(0));
            assertThat(GapBatch.is(file, 0)).isTrue();
            assertThat(BatchHeader.lastOffset(file, 0)).isEqualTo(3);
            assertIntact(disk);
        }
    }

    @Test
    void aBatchInsideAValueIsNotTakenForARecord() throws IOException {
        try (Disk disk = Disk.small()) {
            ByteBuffer inner = Batches.batch(0, "forged");
            BatchHeader.assign(inner, 0, 1, 0);
            byte[] value = new byte[inner.remaining()];
            inner.get(value);
            RecordBatchBuilder builder = new RecordBatchBuilder(1024, 1024);
            builder.reset(Codec.NONE);
            builder.appendValue(0, value, 0, value.length);
            disk.log.append(builder.build(), 0, 0);
            disk.appendMany(3);
            flip(disk, 0, 11);

            repair(disk, ACCEPT);

            assertThat(disk.readFrom(1)).isEqualTo(Disk.expected(1, 4));
        }
    }

    @Test
    void appendsDuringARepairAreKept() throws IOException {
        try (Disk disk = filled();
                Disk peer = filled()) {
            zero(disk, 23);
            var appending =
                    new BatchSource(
                            "n2",
                            IN_SYNC,
                            (offset, epoch) -> {
                                disk.append(3, Disk.value(disk.log.logEndOffset()));
                                return source(IN_SYNC, peer).reader().read(offset, epoch);
                            });

            repair(disk, REPORT, appending);

            assertThat(disk.readAll())
                    .hasSizeGreaterThan(RECORDS)
                    .isEqualTo(Disk.expected(0, disk.log.logEndOffset()));
        }
    }

    @Test
    void aTruncationDuringARepairIsNotUndone() throws IOException {
        try (Disk disk = filled();
                Disk peer = filled()) {
            zero(disk, 15);
            var truncating =
                    new BatchSource(
                            "n2",
                            IN_SYNC,
                            (offset, epoch) -> {
                                if (disk.log.latestEpoch() < 9) {
                                    disk.log.truncateTo(12);
                                    disk.append(9, "new");
                                    disk.log.roll();
                                }
                                return source(IN_SYNC, peer).reader().read(offset, epoch);
                            });

            repair(disk, REPORT, truncating);

            assertThat(disk.readFrom(11)).containsExactly("11=" + Disk.value(11), "12=new");
            assertIntact(disk);
        }
    }

    @ParameterizedTest
    @EnumSource(Crash.class)
    void aCrashAtAnyStepLosesNoIntactBatch(Crash kind) throws IOException {
        boolean crashed = true;
        for (int changes = 0; crashed; changes++) {
            try (Disk disk = filled();
                    Disk peer = filled()) {
                disk.checkpoint();
                zero(disk, 22);
                disk.faults().breakAfterChanges(changes);
                try {
                    repair(disk, REPORT, source(IN_SYNC, peer));
                } catch (MlogException _) {
                    assertThat(disk.faults().hasBroken()).isTrue();
                }
                crashed = disk.faults().hasBroken();
                disk.faults().breakAfterChanges(Long.MAX_VALUE);
                disk.store = disk.store.crash(kind, new SplittableRandom(changes));
                disk.reopen();

                assertThat(repair(disk, REPORT).missing())
                        .as("after %d changes", changes)
                        .isSubsetOf(new OffsetGap(22, 23));
                repair(disk, REPORT, source(IN_SYNC, peer));
                assertThat(disk.readAll()).isEqualTo(Disk.expected(0, RECORDS));
            }
        }
    }

    @Test
    void aLossIsAcceptedOnlyByForceWhileASourceIsUnreachable() throws IOException {
        try (Disk disk = filled()) {
            flip(disk, 3, 80);
            int size = Batches.batch(0, Disk.value(0)).remaining();
            ByteBuffer corrupt = content(disk, disk.segment(0)).slice(3 * size, size);

            RepairResult waiting = repair(disk, ACCEPT, UNREACHABLE);
            assertThat(waiting.unreachable()).containsExactly("n3 (no response)");
            assertThat(waiting.isLoss()).isFalse();
            assertThat(disk.log.isCorrupt()).isTrue();

            assertThat(repair(disk, FORCE, UNREACHABLE).accepted())
                    .containsExactly(new OffsetGap(3, 4));
            assertThat(disk.readRange(0, 3)).isEqualTo(Disk.expected(0, 3));
            assertThat(disk.readFrom(4)).isEqualTo(Disk.expected(4, RECORDS));
            assertThat(content(disk, savedFiles(disk).getFirst())).isEqualTo(corrupt);
            assertIntact(disk);
        }
    }

    @Test
    void onlyWhatEveryReplicaLacksIsLost() throws IOException {
        try (Disk disk = filled();
                Disk peer = filled()) {
            for (int offset = 5; offset >= 2; offset--) {
                zero(disk, offset);
            }
            zero(peer, 3);
            repair(peer, REPORT);

            assertThat(repair(disk, ACCEPT, source(IN_SYNC, peer)).accepted())
                    .containsExactly(new OffsetGap(3, 4));
            assertThat(repair(peer, REPORT, source(IN_SYNC, disk), UNREACHABLE).missing())
                    .isNotEmpty();
            assertThat(repair(peer, REPORT, source(IN_SYNC, disk)).missing()).isEmpty();

            assertThat(content(peer, peer.segment(0))).isEqualTo(content(disk, disk.segment(0)));
            assertThat(savedFiles(peer)).hasSize(1);
        }
    }

    @Test
    void noCorruptTimestampInAnIndexChangesATimeLookup() throws IOException {
        Path index = new SegmentFiles(Disk.LOG_DIR, 0).timeIndex();
        for (int bit = 0; bit < 8 * 12 * 4; bit++) {
            try (Disk disk = Disk.with(new LogConfig(10_000, 1_000_000, 150, 100_000))) {
                for (int i = 0; i < 8; i++) {
                    disk.log.append(
                            Batches.batch(1000 + 7L * i, Disk.value(i)), 0, disk.nowMs.get());
                }
                disk.log.roll();
                disk.stopCleanly();
                disk.store.flipBit(index, bit / 8, bit % 8);
                disk.reopen();

                assertThat(disk.log.maxTimestampOffset(0, 8).orElseThrow().baseOffset())
                        .as("bit %d", bit)
                        .isEqualTo(7);
                for (int i = 0; i < 8; i++) {
                    assertThat(
                                    disk.log
                                            .offsetForTimestamp(1000 + 7L * i, 0, 8)
                                            .orElseThrow()
                                            .baseOffset())
                            .as("bit %d", bit)
                            .isEqualTo(i);
                }
            }
        }
    }

    private static Disk filled() throws IOException {
        Disk disk = Disk.small();
        for (int offset = 0; offset < RECORDS; offset++) {
            disk.append(offset / 8, Disk.value(offset));
        }
        disk.log.flush();
        return disk;
    }
}
