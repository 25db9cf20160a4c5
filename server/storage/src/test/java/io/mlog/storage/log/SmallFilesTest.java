package io.mlog.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.storage.Disk;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.segment.LogConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Faults in the files beside the segments, which can all be rebuilt. */
class SmallFilesTest {
    private static final int RECORDS = 300;
    private static final LogConfig CONFIG = new LogConfig(16_000, 1_000_000, 4096, 1000);

    @ParameterizedTest
    @ValueSource(
            strings = {
                ".idx",
                ".timeidx",
                "leader-epochs",
                ".snapshot",
                "recovery-point",
                "high-watermarks"
            })
    void aReadErrorAtStartupCostsNoRecord(String ending) throws IOException {
        try (Disk disk = Disk.with(CONFIG)) {
            disk.appendMany(RECORDS);
            disk.stopCleanly();
            int[] failed = {0};
            disk.faults().failReads(file -> file.toString().endsWith(ending) && ++failed[0] > 0);

            disk.reopen();

            assertThat(disk.readAll()).isEqualTo(Disk.expected(0, RECORDS));
            assertThat(failed[0]).isPositive();
        }
    }

    @ParameterizedTest
    @CsvSource({
        ".idx, flipped",
        ".idx, truncated",
        ".idx, deleted",
        ".timeidx, flipped",
        ".timeidx, truncated",
        "leader-epochs, flipped",
        "leader-epochs, deleted",
        "partition.metadata, flipped",
        "partition.metadata, deleted"
    })
    void theScrubberRewritesAFileOfTheActiveSegmentOrTheLog(String ending, String fault)
            throws IOException {
        try (Disk disk = flushed()) {
            Path file = files(disk, ending).getLast();
            ByteBuffer intact = disk.store.readFirst(file, 1000);
            switch (fault) {
                case "flipped" -> disk.store.flipBit(file, intact.limit() - 2, 1);
                case "deleted" -> disk.store.delete(file);
                default -> {
                    try (StoreFile open = disk.store.open(file, FileStore.Open.WRITE)) {
                        open.truncate(0);
                    }
                }
            }

            disk.log.scrubAll(5000, _ -> {});

            assertThat(disk.store.readFirst(file, 1000)).isEqualTo(intact);
            disk.appendMany(RECORDS);
            assertThat(disk.readAll()).isEqualTo(Disk.expected(0, 2 * RECORDS));
            assertThat(disk.log.corruptions()).isEmpty();
        }
    }

    @Test
    void theScrubberDeletesACorruptSnapshot() throws IOException {
        try (Disk disk = flushed()) {
            Path snapshot = files(disk, ".snapshot").getLast();
            disk.store.flipBit(snapshot, 20, 1);

            disk.log.scrubAll(5000, _ -> {});

            assertThat(disk.store.exists(snapshot)).isFalse();
        }
    }

    @Test
    void theScrubberWritesNothingWhileIntactFilesGrow() throws IOException {
        try (Disk disk = flushed()) {
            for (int step = 0; step < 100; step++) {
                disk.appendMany(7);
                disk.log.flush();
                disk.log.lifecycle().persistIndexes();
                long changes = disk.faults().changesLeft();

                disk.log.scrub(3000);

                assertThat(disk.faults().changesLeft()).isEqualTo(changes);
            }
        }
    }

    private static Disk flushed() throws IOException {
        Disk disk = Disk.with(new LogConfig(1 << 20, 1_000_000, 4096, 1000));
        disk.appendMany(RECORDS);
        disk.log.flush();
        disk.log.lifecycle().persistIndexes();
        return disk;
    }

    private static List<Path> files(Disk disk, String ending) throws IOException {
        return disk.store.list(Disk.LOG_DIR).stream()
                .filter(file -> file.toString().endsWith(ending))
                .toList();
    }
}
