package io.mlog.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.MlogException;
import io.mlog.storage.file.CheckedFile;
import io.mlog.storage.file.FileKind;
import io.mlog.storage.file.SyncedMark;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What a start after a crash has to fsync before it hands out a log. */
class LogOpenerTest {
    /** The files and directories of the log that are fsynced while the process restarts. */
    private static List<Path> forcedByRestart(Disk disk) throws IOException {
        List<Path> forced = new ArrayList<>();
        disk.faults().failForces(file -> file.startsWith(Disk.LOG_DIR) && !forced.add(file));
        disk.crash(Crash.PROCESS);
        disk.faults().failForces(file -> false);
        return forced;
    }

    /** A log that ends at its recovery point, in a process that has finished its own recovery. */
    private static Disk idle() throws IOException {
        Disk disk = Disk.small();
        disk.crash(Crash.PROCESS);
        disk.appendMany(3);
        disk.log.flush();
        disk.checkpoint();
        return disk;
    }

    @Test
    void aRecoveredTailSurvivesAPowerLoss() throws IOException {
        try (Disk disk = idle()) {
            disk.appendMany(27); // several segments, none of them forced

            assertThat(forcedByRestart(disk)).contains(disk.segment(0), Disk.LOG_DIR);
            assertThat(disk.log.flushedOffset()).isEqualTo(30);

            disk.crash(Crash.POWER);
            assertThat(disk.readAll()).isEqualTo(Disk.expected(0, 30));
        }
    }

    @Test
    void aLogThatEndsAtItsRecoveryPointNeedsNoFsync() throws IOException {
        try (Disk disk = idle()) {
            assertThat(forcedByRestart(disk)).isEmpty();
            assertThat(forcedByRestart(disk)).as("after a second crash").isEmpty();
            assertThat(disk.readAll()).isEqualTo(Disk.expected(0, 3));
        }
    }

    @Test
    void aTruncationThatWasInterruptedIsMadeDurable() throws IOException {
        try (Disk disk = idle()) {
            disk.faults().failForces(disk.segment(0)::equals);
            assertThatThrownBy(() -> disk.log.truncateTo(1)).isInstanceOf(MlogException.class);
            disk.faults().failForces(file -> false);
            disk.checkpoint();

            assertThat(forcedByRestart(disk)).contains(disk.segment(0));

            disk.crash(Crash.POWER);
            assertThat(disk.readAll()).isEqualTo(Disk.expected(0, 1));
        }
    }

    @Test
    void theMarkOfAnEarlierProcessDoesNotCount() throws IOException {
        try (Disk disk = idle()) {
            // An older release has run in between: it raises the boot epoch and ignores the mark.
            ByteBuffer next = ByteBuffer.allocate(Long.BYTES).putLong(Long.MAX_VALUE / 2).flip();
            Path bootEpoch = Disk.ROOT.resolve(DirectoryMetadata.BOOT_EPOCH);
            CheckedFile.replace(disk.store, bootEpoch, FileKind.BOOT_EPOCH, next);
            assertThat(disk.store.exists(Disk.ROOT.resolve(SyncedMark.FILE))).isTrue();

            assertThat(forcedByRestart(disk)).contains(disk.segment(0));
        }
    }

    @Test
    void aLogThatCannotBeMadeDurableIsNotOpened() throws IOException {
        try (Disk disk = idle()) {
            disk.appendMany(3);
            disk.stop(Crash.PROCESS);
            disk.faults().failForces(file -> file.toString().endsWith(".log"));

            assertThat(disk.openFound())
                    .isInstanceOfSatisfying(
                            OpenedLog.Failed.class,
                            failed -> assertThat(failed.reason()).contains("error forcing"));

            disk.faults().failForces(file -> false);
            disk.directory.writeCheckpoints(Map.of());
            disk.crash(Crash.POWER);
            assertThat(disk.readAll()).isEqualTo(Disk.expected(0, 3));
        }
    }
}
