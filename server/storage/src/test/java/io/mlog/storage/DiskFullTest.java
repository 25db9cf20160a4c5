package io.mlog.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicId;
import io.mlog.model.TopicPartition;
import io.mlog.storage.compaction.CompactionConfig;
import io.mlog.storage.file.DiskShare;
import io.mlog.storage.file.DiskSpace;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.NoSpaceException;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.log.ProducerState;
import io.mlog.storage.memory.MemoryFileStore;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import io.mlog.storage.segment.LogConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class DiskFullTest {
    @Test
    void aFullDiskRefusesTheAppendWithTheDirectorysNameAndTheLogWorksOnWhenSpaceReturns()
            throws IOException {
        for (int room = 0; room < 120; room++) {
            try (Disk disk = Disk.with(new LogConfig(1 << 20, 1_000_000, 100, 1 << 20))) {
                disk.appendMany(3);
                disk.log.flush();
                int left = room;
                disk.faults().failWrites(path -> false, 0);
                disk.faults().capacityBytes(used(disk) + left);

                if (room < Batches.batch(0, Disk.value(3)).remaining()) {
                    assertFull(() -> disk.appendMany(1));
                    assertFull(() -> disk.appendMany(1));
                }
                assertThat(disk.readRange(0, 3)).isEqualTo(Disk.expected(0, 3));

                disk.faults().capacityBytes(Long.MAX_VALUE);
                disk.nowMs.addAndGet(1000);
                disk.appendMany((int) (10 - disk.log.logEndOffset()));
                disk.log.flush();
                disk.crash(Crash.POWER);
                assertThat(disk.report.cutBytes()).isZero();
                assertThat(disk.readAll()).isEqualTo(Disk.expected(0, 10));
            }
        }
    }

    @Test
    void whatAPartialWriteLeftIsCutBackToTheLastWholeBatch() throws IOException {
        try (Disk disk = Disk.small()) {
            disk.appendMany(2);
            long size = disk.sizeOf(disk.segment(0));
            DiskSpace space = disk.directory.diskSpace();
            disk.faults().capacityBytes(used(disk) + 50);
            assertThat(space.full()).isFalse();

            assertFull(() -> disk.appendMany(1));

            assertThat(disk.sizeOf(disk.segment(0))).isEqualTo(size);
            assertThat(space.full()).isTrue();
            assertThat(disk.log.offlineReason()).isEmpty();
        }
    }

    /** Not a byte is left, and the recovery point need not be written. */
    @Test
    void aLogThatBeginsAnewTakesTheSpaceOfItsOldRecords() throws IOException {
        try (Disk disk = Disk.small()) {
            disk.checkpoint();
            disk.appendMany(3);
            disk.faults().capacityBytes(used(disk));

            disk.log.restartAt(0);

            assertThat(disk.log.offlineReason()).isEmpty();
            assertThat(disk.log.logEndOffset()).isZero();
        }
    }

    @Test
    void aLogStaysUsableIfTheDiskFillsUpBetweenTheStepsOfItsRestart() throws IOException {
        try (Disk disk = Disk.small()) {
            disk.appendMany(2);
            disk.log.roll();
            disk.appendMany(2);
            disk.log.flush();
            disk.checkpoint();
            disk.faults()
                    .duringForce(() -> {
                        if (disk.log.segmentCount() == 1) {
                            disk.faults().capacityBytes(0);
                        }
                    });

            assertFull(() -> disk.log.restartAt(1));

            disk.faults().duringForce(() -> {});
            disk.faults().capacityBytes(Long.MAX_VALUE);
            disk.directory.diskSpace().measure();
            assertThat(disk.log.logEndOffset()).isEqualTo(2);
            disk.appendMany(1);
            disk.log.flush();
            disk.crash(Crash.POWER);
            assertThat(disk.report.damages()).isEmpty();
            assertThat(disk.readAll()).hasSize(3);
        }
    }

    @Test
    void aLogThatDidNotFitCanBeCreatedOnceThereIsSpace() throws IOException {
        TopicPartition payments = new TopicPartition("payments", 0);
        TopicId id = new TopicId(9, 9);
        int refused = 0;
        for (long room = 0; room < 200; room++) {
            try (Disk disk = Disk.small()) {
                disk.faults().capacityBytes(used(disk) + room);
                try {
                    disk.directory.createLog(payments, id, Disk.SMALL, ProducerState.NONE);
                    break;
                } catch (NoSpaceException full) {
                    refused++;
                }
                disk.faults().capacityBytes(Long.MAX_VALUE);

                PartitionLog log =
                        disk.directory.createLog(payments, id, Disk.SMALL, ProducerState.NONE);

                assertThat(log.logEndOffset()).isZero();
            }
        }
        assertThat(refused).isPositive();
    }

    /**
     * The leader epochs lie outside the checksums: the next start holds them against their file.
     */
    @Test
    void epochsThatAStartOnAFullDiskCouldNotSaveMakeNoRecordsLookDamagedLater() throws IOException {
        int started = 0;
        for (int room = 0; room < 150; room++) {
            started += startsWithRoom(room, false) && startsWithRoom(room, true) ? 1 : 0;
        }
        assertThat(started).isPositive();
    }

    private static boolean startsWithRoom(int room, boolean cut) throws IOException {
        try (Disk disk = Disk.with(new LogConfig(1 << 20, 1_000_000, 100, 1 << 20))) {
            disk.append(0, "a", "b");
            disk.log.flush();
            disk.append(1, "c");
            disk.append(1, "d");
            disk.store = disk.store.crash(Crash.PROCESS, new Random(1));
            disk.faults().capacityBytes(used(disk) + room);
            try {
                disk.reopen();
            } catch (NoSpaceException full) {
                return false;
            }

            disk.faults().capacityBytes(Long.MAX_VALUE);
            if (cut) {
                assertThat(disk.log.truncateTo(3)).isEqualTo(3);
            }
            disk.checkpoint();
            disk.crash(Crash.PROCESS);

            assertThat(disk.report.damages()).isEmpty();
            assertThat(disk.readAll())
                    .isEqualTo(List.of("0=a", "1=b", "2=c", "3=d").subList(0, cut ? 3 : 4));
            return true;
        }
    }

    @Test
    void aFailedWriteThatIsNotAFullDiskTakesTheLogOffline() throws IOException {
        try (Disk disk = Disk.small()) {
            disk.appendMany(2);
            disk.faults().failWrites(path -> path.equals(disk.segment(0)), 10);

            assertThatThrownBy(() -> disk.appendMany(1))
                    .isInstanceOfSatisfying(
                            MlogException.class,
                            e -> assertThat(e.code()).isEqualTo(ErrorCode.STORAGE_ERROR));
            assertThat(disk.log.offlineReason().orElseThrow()).contains("a write failed");
            disk.faults().failWrites(path -> false, 0);
            disk.crash(Crash.PROCESS);
            assertThat(disk.readAll()).isEqualTo(Disk.expected(0, 2));
        }
    }

    @Test
    void recordsStopWhileTheMarginIsStillFreeHoweverFastTheyCome() throws IOException {
        MemoryFileStore store = new MemoryFileStore(() -> 0);
        store.createDirectories(Path.of("/d"));
        store.faults().capacityBytes(10_000);
        DiskSpace space = new DiskSpace(store, Path.of("/d"), 4000);
        DiskShare share = space.shareOf("orders");

        int taken = 0;
        while (share.take(100, 0)) {
            taken++;
            write(store, taken);
        }

        assertThat(taken).isEqualTo(60);
        assertThat(space.full()).isTrue();
        assertThat(share.refusal().reason()).contains("/d", "4000 bytes");
    }

    @Test
    void aFullDiskIsLookedAtAgainOnlyNowAndThenUntilSpaceReturns() throws IOException {
        MemoryFileStore store = new MemoryFileStore(() -> 0);
        store.createDirectories(Path.of("/d"));
        store.faults().capacityBytes(1000);
        DiskSpace space = new DiskSpace(store, Path.of("/d"), 1000);
        DiskShare share = space.shareOf("orders");
        assertThat(share.take(1, 0)).isFalse();
        store.faults().capacityBytes(2000);

        assertThat(share.take(1, DiskShare.RETRY_MS - 1)).isFalse();
        assertThat(share.take(1, DiskShare.RETRY_MS)).isTrue();
        assertThat(space.full()).isFalse();
    }

    @Test
    void measuringFindsReturnedSpaceWithoutAnAppend() throws IOException {
        MemoryFileStore store = new MemoryFileStore(() -> 0);
        store.createDirectories(Path.of("/d"));
        store.faults().capacityBytes(1000);
        DiskSpace space = new DiskSpace(store, Path.of("/d"), 1000);
        assertThat(space.full()).isTrue();

        store.faults().capacityBytes(2000);
        space.measure();

        assertThat(space.full()).isFalse();
    }

    @Test
    void aDiskStaysFullUntilTheRejectedBatchWouldFit() throws IOException {
        MemoryFileStore store = new MemoryFileStore(() -> 0);
        store.createDirectories(Path.of("/d"));
        store.faults().capacityBytes(1500);
        DiskSpace space = new DiskSpace(store, Path.of("/d"), 1000);
        assertThat(space.shareOf("orders").take(900, 0)).isFalse();

        space.measure();
        assertThat(space.full()).isTrue();

        store.faults().capacityBytes(1900);
        space.measure();
        assertThat(space.full()).isFalse();
    }

    @Test
    void aBatchThatFitsIsAcceptedAfterALargerOneWasRejected() throws IOException {
        MemoryFileStore store = new MemoryFileStore(() -> 0);
        store.createDirectories(Path.of("/d"));
        store.faults().capacityBytes(1500);
        DiskSpace space = new DiskSpace(store, Path.of("/d"), 1000);
        DiskShare share = space.shareOf("orders");
        assertThat(share.take(900, 0)).isFalse();

        assertThat(share.take(100, DiskShare.RETRY_MS)).isTrue();
        space.measure();

        assertThat(space.full()).isFalse();
    }

    @Test
    void theBrokersOwnTopicsGrowIntoTheMarginAndLeaveWhatTheMetadataLogAndTheirCompactionNeed()
            throws IOException {
        MemoryFileStore store = new MemoryFileStore(() -> 0);
        try (DataDirectory directory =
                DataDirectory.open(
                        store, Path.of("/d"), 4 << 20, Clock.systemUTC(), new Random(1))) {
            PartitionLog orders = create(directory, "orders");
            PartitionLog offsets = create(directory, "__consumer_offsets");
            store.faults().capacityBytes(5 << 20);
            directory.diskSpace().measure();

            fill(orders);
            long leftByRecords = store.usableBytes(Path.of("/d"));
            fill(offsets);
            long leftByOffsets = store.usableBytes(Path.of("/d"));

            assertThat(leftByRecords).isBetween(4L << 20, (4L << 20) + 20_000);
            assertThat(leftByOffsets).isBetween(3L << 20, (3L << 20) + 20_000);
        }
    }

    /** Only closed segments are compacted. */
    @Test
    void whatIsStillWrittenOnAFullDiskCanBeCompacted() throws IOException {
        MemoryFileStore store = new MemoryFileStore(() -> 0);
        try (DataDirectory directory =
                DataDirectory.open(
                        store, Path.of("/d"), 4 << 20, Clock.systemUTC(), new Random(1))) {
            PartitionLog offsets = create(directory, "__consumer_offsets");
            appendMany(offsets, 80);
            assertThat(offsets.segmentCount()).isEqualTo(1);
            store.faults().capacityBytes((4 << 20) + 800_000);
            directory.diskSpace().measure();
            assertThat(directory.diskSpace().full()).isTrue();

            appendMany(offsets, 10);
            offsets.flush();

            assertThat(offsets.segmentCount()).isEqualTo(2);
            CompactionConfig eager = new CompactionConfig(0.5, 0, Long.MAX_VALUE, 0);
            assertThat(offsets.dirtiness(eager, 0, 90).dirtyBytes()).isGreaterThan(800_000);
        }
    }

    private static void appendMany(PartitionLog log, int count) {
        for (int i = 0; i < count; i++) {
            log.append(Batches.batch(0, "x".repeat(10_000)), 0, 0);
        }
    }

    private static PartitionLog create(DataDirectory directory, String topic) throws IOException {
        return directory.createLog(
                new TopicPartition(topic, 0),
                new TopicId(1, topic.length()),
                LogConfig.DEFAULT,
                ProducerState.NONE);
    }

    private static void fill(PartitionLog log) {
        assertFull(
                "/d",
                () -> {
                    while (true) {
                        log.append(Batches.batch(0, "x".repeat(10_000)), 0, 0);
                    }
                });
    }

    private static void write(MemoryFileStore store, int number) throws IOException {
        try (StoreFile file = store.open(Path.of("/d/" + number), FileStore.Open.CREATE)) {
            file.write(java.nio.ByteBuffer.allocate(100), 0);
        }
    }

    /** Bytes on the disk, found by asking how many would be free. */
    private static long used(Disk disk) throws IOException {
        disk.faults().capacityBytes(1L << 40);
        return (1L << 40) - disk.store.usableBytes(Disk.ROOT);
    }

    private static void assertFull(ThrowingCallable call) {
        assertFull("/data", call);
    }

    private static void assertFull(String directory, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        MlogException.class,
                        e -> {
                            assertThat(e.code()).isEqualTo(ErrorCode.DISK_FULL);
                            assertThat(e.reason()).contains(directory + " is full");
                        });
    }
}
