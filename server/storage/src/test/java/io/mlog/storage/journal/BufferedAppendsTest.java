package io.mlog.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.storage.Batches;
import io.mlog.storage.Disk;
import io.mlog.storage.JournaledDisk;
import io.mlog.storage.file.PartitionName;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.log.ProducerState;
import io.mlog.storage.log.RetentionLimits;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Small appends reach their segments in large pieces, and the journal has them until then. */
class BufferedAppendsTest {
    private final JournaledDisk journaled;
    private final Disk disk;

    BufferedAppendsTest() throws IOException {
        journaled = new JournaledDisk(Disk.with(JournaledDisk.LARGE), 16 << 20);
        disk = journaled.disk;
    }

    @AfterEach
    void close() {
        journaled.close();
    }

    @Test
    void fiftyBatchesForEachOfAHundredLogsTakeOneWriteForEachLog() throws IOException {
        PartitionLog[] logs = logs(100);
        AtomicInteger writes = new AtomicInteger();
        disk.faults().duringWrite(writes::incrementAndGet);

        for (int round = 0; round < 50; round++) {
            Arrays.stream(logs).forEach(log -> buffer(log, 1));
            assertThat(journaled.flush(logs)).isTrue();
        }
        assertThat(writes).as("the journal's rounds").hasValue(50);

        journaled.after(100);
        assertThat(writes).as("the writes are paced").hasValue(50 + 40);
        journaled.after(100);
        journaled.after(100);
        assertThat(writes).hasValue(50 + 100);
        assertThat(logs).noneMatch(PartitionLog::hasBufferedAppends);
    }

    @Test
    void singleBatchesInManyLogsWaitFiveSecondsForTheirWrites() throws IOException {
        PartitionLog[] logs = logs(100);
        Arrays.stream(logs).forEach(log -> buffer(log, 1));

        journaled.after(100);
        journaled.after(4000);
        assertThat(logs).allMatch(PartitionLog::hasBufferedAppends);

        journaled.after(1000);
        assertThat(logs).filteredOn(PartitionLog::hasBufferedAppends).hasSize(60);
    }

    @Test
    void aBusyLogIsWrittenInPiecesOf64KiB() throws IOException {
        AtomicInteger writes = new AtomicInteger();
        disk.faults().duringWrite(writes::incrementAndGet);

        buffer(disk.log, 3000);

        assertThat(writes).hasValue((int) (disk.log.sizeBytes() / (64 << 10)));
        assertThat(disk.readAll()).isEqualTo(Disk.expected(0, 3000));
    }

    @ParameterizedTest
    @EnumSource(Crash.class)
    void bufferedAppendsThatAreInTheJournalSurviveACrash(Crash crash) throws IOException {
        acknowledge(5);

        assertThat(journaled.after(crash)).isEqualTo(Disk.expected(0, 5));
    }

    @Test
    void aCheckpointWritesTheBufferBeforeItPassesTheEntries() throws IOException {
        PartitionLog[] older = logs(200);
        Arrays.stream(older).forEach(log -> buffer(log, 1));
        acknowledge(5);

        journaled.after(5000);
        for (int step = 0; journaled.journal().hasEntries(name()) && step < 100; step++) {
            journaled.after(1);
        }

        assertThat(journaled.journal().hasEntries(name())).isFalse();
        assertThat(journaled.after(Crash.POWER)).isEqualTo(Disk.expected(0, 5));
    }

    @Test
    void anAppendThatMayNotBeBufferedSurvivesAKillWithThoseBeforeIt() throws IOException {
        buffer(disk.log, 3);
        disk.appendMany(1);

        assertThat(journaled.after(Crash.PROCESS)).isEqualTo(Disk.expected(0, 4));
    }

    @Test
    void aRollAndATruncationWriteTheBufferFirst() throws IOException {
        buffer(disk.log, 3);
        disk.log.roll();
        buffer(disk.log, 3);
        disk.log.truncateTo(5);

        assertThat(journaled.after(Crash.PROCESS)).isEqualTo(Disk.expected(0, 5));
    }

    @Test
    void aFullDiskIsNoticedBeforeABufferedAppendCountsAsDurable() throws IOException {
        acknowledge(2);
        disk.faults().capacityBytes(disk.store.usedBytes());

        buffer(disk.log, 1);

        assertDiskFull(() -> journaled.flush(disk.log));
        assertThat(disk.log.flushedOffset()).isEqualTo(2);
        assertDiskFull(() -> buffer(disk.log, 1));
        assertThat(disk.readRange(0, 2)).isEqualTo(Disk.expected(0, 2));
        disk.faults().capacityBytes(Long.MAX_VALUE);
        journaled.flush(disk.log);
        assertThat(journaled.after(Crash.POWER)).isEqualTo(Disk.expected(0, 3));
    }

    @Test
    void retentionFreesAFullDiskOnWhichTheBufferCannotBeWritten() throws IOException {
        disk.appendMany(20);
        disk.log.roll();
        disk.log.flush();
        buffer(disk.log, 1);
        assertThat(journaled.flush(disk.log)).isTrue();
        disk.faults().capacityBytes(disk.store.usedBytes());
        RetentionLimits limits = new RetentionLimits(1000, -1, 21, 21, false);
        long laterMs = disk.nowMs.get() + 2000;

        assertThat(disk.log.deleteExpired(limits, laterMs, 0)).isEqualTo(1);
        disk.log.reapDeleted();

        assertThat(disk.log.flush()).isEqualTo(21);
    }

    @Test
    void theBufferIsWrittenWhileTheDiskStillHasSpace() throws IOException {
        acknowledge(2);
        disk.faults().capacityBytes(disk.store.usedBytes() + (20 << 20));
        journaled.after(100);

        buffer(disk.log, 1);

        assertThat(disk.sizeOf(disk.segment(0))).isEqualTo(disk.log.sizeBytes());
    }

    @Test
    void aFailedWriteTakesOnlyItsLogOfflineAndLosesNothing() throws IOException {
        PartitionLog other = logs(1)[0];
        acknowledge(3);
        disk.faults().failWrites(disk.segment(0)::equals, 10);

        journaled.after(100);
        journaled.after(100);

        assertThat(disk.log.offlineReason()).isPresent();
        buffer(other, 1);
        assertThat(other.hasBufferedAppends()).isTrue();
        journaled.after(60_000);
        disk.faults().failWrites(_ -> false, 0);
        assertThat(journaled.after(Crash.POWER)).isEqualTo(Disk.expected(0, 3));
    }

    @Test
    void aShortageOfMemoryWritesTheBufferAndReturnsItsPages() throws IOException {
        acknowledge(3);
        assertThat(journaled.memory.usedBytes).isPositive();

        journaled.memory.limitBytes = 0;
        journaled.maintain();

        assertThat(journaled.memory.usedBytes).isZero();
        buffer(disk.log, 1);
        assertThat(disk.sizeOf(disk.segment(0))).isEqualTo(disk.log.sizeBytes());
        assertThat(disk.readAll()).isEqualTo(Disk.expected(0, 4));
    }

    @Test
    void aFullBufferStopsNoAppendAndShrinksWhenItIsNotUsed() throws IOException {
        PartitionLog[] logs = logs(50);

        Arrays.stream(logs).forEach(log -> buffer(log, 500));

        assertThat(journaled.memory.usedBytes).isEqualTo(2 << 20);
        assertThat(logs).allMatch(log -> log.logEndOffset() == 500);
        for (int second = 0; second < 7; second++) {
            journaled.after(1000);
        }
        assertThat(journaled.memory.usedBytes).isEqualTo(512 << 10);
    }

    private void acknowledge(int count) throws IOException {
        buffer(disk.log, count);
        assertThat(journaled.flush(disk.log)).isTrue();
        assertThat(disk.sizeOf(disk.segment(0))).isZero();
    }

    private void buffer(PartitionLog log, int count) {
        long nowMs = disk.nowMs.get();
        for (int i = 0; i < count; i++) {
            log.append(Batches.batch(nowMs, Disk.value(log.logEndOffset())), 0, nowMs, true);
        }
    }

    private PartitionLog[] logs(int count) throws IOException {
        PartitionLog[] logs = new PartitionLog[count];
        for (int i = 0; i < count; i++) {
            logs[i] =
                    disk.directory.createLog(
                            new TopicPartition("orders", i + 1),
                            Disk.ORDERS_ID,
                            disk.config,
                            ProducerState.NONE);
        }
        return logs;
    }

    private static PartitionName name() {
        return new PartitionName(Disk.ORDERS, Disk.ORDERS_ID);
    }

    private static void assertDiskFull(Runnable action) {
        assertThatThrownBy(action::run)
                .isInstanceOfSatisfying(
                        MlogException.class,
                        failure -> assertThat(failure.code()).isEqualTo(ErrorCode.DISK_FULL));
    }
}
