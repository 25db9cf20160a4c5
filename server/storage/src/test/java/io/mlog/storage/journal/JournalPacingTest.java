package io.mlog.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.TopicPartition;
import io.mlog.storage.Batches;
import io.mlog.storage.Disk;
import io.mlog.storage.JournaledDisk;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.log.PartitionLog;
import io.mlog.storage.log.ProducerState;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class JournalPacingTest {
    private static final String VALUE = "x".repeat(10_000);

    private final List<Writeback> started = new ArrayList<>();

    private record Writeback(Path file, long end) {}

    @Test
    void aBusyLogIsWrittenBackInPiecesOfWholePagesWithoutAnFsync() throws IOException {
        try (JournaledDisk journaled = journaled(64 << 20)) {
            Disk disk = journaled.disk;
            List<Path> forced = new ArrayList<>();
            disk.faults().failForces(file -> !forced.add(file));

            for (int i = 0; i < 70; i++) {
                append(journaled, disk.log, VALUE);
                journaled.after(10);
            }

            assertThat(started).hasSize(5).allMatch(each -> each.file.equals(disk.segment(0)));
            assertThat(started).allMatch(each -> each.end % FileStore.BLOCK_BYTES == 0);
            assertThat(started.getLast().end).isBetween(570_000L, 700_000L);
            assertThat(forced).doesNotContain(disk.segment(0));
            assertThat(journaled.after(Crash.POWER)).hasSize(70);
        }
    }

    @Test
    void onlyLogsWithEnoughNewBytesAreWrittenBackAndOneAtATime() throws IOException {
        try (JournaledDisk journaled = journaled(64 << 20)) {
            List<PartitionLog> logs = logsWithAnEntry(journaled, 20);
            for (int i = 0; i < 14; i++) {
                logs.subList(0, 3).forEach(log -> append(journaled, log, VALUE));
            }

            journaled.maintain();
            journaled.maintain();
            assertThat(started).hasSize(1);

            for (int i = 0; i < 20; i++) {
                journaled.after(20);
            }
            assertThat(started).hasSize(3).doesNotHaveDuplicates();
            assertThat(journaled.step()).as("pause of an idle journal").isEqualTo(1000);
        }
    }

    @Test
    void aCheckpointOfManyLogsStartsTheWritebackOfAGroupBeforeItsFsyncs() throws IOException {
        try (JournaledDisk journaled = journaled(64 << 20)) {
            logsWithAnEntry(journaled, 160);
            List<Integer> startedAtFsync = new ArrayList<>();
            journaled
                    .disk
                    .faults()
                    .failForces(file -> isSegment(file) && !startedAtFsync.add(started.size()));

            journaled.after(5000);
            assertThat(startedAtFsync).containsExactly(4, 4, 4, 4);

            for (int group = 1; group < 40; group++) {
                journaled.after(20);
            }
            assertThat(startedAtFsync).hasSize(160);
            assertThat(journaled.journal().head()).isPositive();
        }
    }

    @Test
    void aNewFileIsFilledInPiecesAndACrashInBetweenIsHarmless() throws IOException {
        try (JournaledDisk journaled = journaled(8 << 20)) {
            journaled.produce(130);
            Path second = journaled.files().get(1);
            assertThat(journaled.disk.sizeOf(second)).isEqualTo(256 << 10);

            journaled.after(5);
            assertThat(journaled.disk.sizeOf(second)).isEqualTo(512 << 10);

            assertThat(journaled.after(Crash.PROCESS)).isEqualTo(Disk.expected(0, 130));
            assertThat(journaled.disk.directory.hadCorruptJournal()).isFalse();
        }
    }

    @Test
    void noPauseLetsTheJournalRunFull() throws IOException {
        try (JournaledDisk journaled = journaled(8 << 20)) {
            List<PartitionLog> logs = logsWithAnEntry(journaled, 10);

            // The clock does not advance, so no pause ever ends.
            for (int i = 0; i < 5000; i++) {
                append(journaled, logs.get(i % 10), "v");
                journaled.maintain();
            }

            assertThat(journaled.journal().writtenBytes()).isGreaterThan(16L << 20);
            journaled.disk.stop(Crash.POWER);
            assertThat(journaled.disk.directory.hadCorruptJournal()).isFalse();
        }
    }

    @Test
    void surplusFilesAreDeletedOneAtATime() throws IOException {
        try (JournaledDisk journaled = journaled(32 << 20)) {
            journaled.produce(4500);
            journaled.after(5000);
            journaled.after(60_000);
            assertThat(journaled.files()).hasSize(6);

            journaled.after(60_000);
            assertThat(journaled.files()).hasSize(5);
            journaled.after(100);
            assertThat(journaled.files()).hasSize(4);
        }
    }

    @Test
    void withManyLogsAFewIndexEntriesWaitAndAreRebuiltAfterACrash() throws IOException {
        try (JournaledDisk journaled = journaled(64 << 20)) {
            Disk disk = journaled.disk;
            Path index = new SegmentFiles(Disk.LOG_DIR, 0).index();
            logsWithAnEntry(journaled, 500);
            disk.appendMany(100);
            disk.log.flush();

            disk.checkpoint();
            assertThat(disk.store.exists(index)).isFalse();

            for (int i = 0; i < 14; i++) {
                disk.append(VALUE);
            }
            disk.log.flush();
            disk.checkpoint();
            long written = disk.sizeOf(index);
            assertThat(written).isPositive();

            disk.appendMany(100);
            disk.log.flush();
            disk.checkpoint();
            assertThat(disk.sizeOf(index)).isEqualTo(written);

            disk.crash(Crash.PROCESS);
            assertThat(disk.readFrom(200)).isEqualTo(Disk.expected(200, 214));
        }
    }

    private JournaledDisk journaled(long maxBytes) throws IOException {
        Disk disk = Disk.with(JournaledDisk.LARGE);
        disk.faults()
                .onWriteback((file, position, bytes) ->
                        started.add(new Writeback(file, position + bytes)));
        return new JournaledDisk(disk, maxBytes);
    }

    private static List<PartitionLog> logsWithAnEntry(JournaledDisk journaled, int count)
            throws IOException {
        Disk disk = journaled.disk;
        List<PartitionLog> logs = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            TopicPartition name = new TopicPartition("other", i);
            PartitionLog log =
                    disk.directory.createLog(name, Disk.ORDERS_ID, disk.config, ProducerState.NONE);
            append(journaled, log, "v");
            logs.add(log);
        }
        return logs;
    }

    private static void append(JournaledDisk journaled, PartitionLog log, String value) {
        long nowMs = journaled.disk.nowMs.get();
        log.append(Batches.batch(nowMs, value), 0, nowMs);
        assertThat(journaled.flush(log)).as("taken by the journal").isTrue();
    }

    private static boolean isSegment(Path file) {
        return file.toString().endsWith(".log");
    }
}
