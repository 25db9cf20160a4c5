package io.mlog.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.storage.Disk;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A log's part in a flush of the whole disk. */
class SharedFlushTest {
    @Test
    void whatWasThereWhenItBeganIsDurableAfterASyncOfTheDiskAndNoMoreIsPromised()
            throws IOException {
        try (Disk disk = Disk.small()) {
            disk.appendMany(30); // several segments
            disk.append(1, "of another epoch");
            SharedFlush flush = begin(disk);
            disk.store.syncAll();
            disk.append(1, "later");

            assertThat(flush.end()).isEqualTo(31);

            assertThat(disk.log.flushedOffset()).isEqualTo(31);
            disk.checkpoint();
            disk.crash(Crash.POWER);
            assertThat(disk.log.logEndOffset()).isEqualTo(31);
            assertThat(disk.log.latestEpoch()).isEqualTo(1);
            assertThat(disk.report.damages()).isEmpty();
        }
    }

    @Test
    void itsOwnFilesCanBeForcedInstead() throws IOException {
        try (Disk disk = Disk.small()) {
            disk.appendMany(30);
            SharedFlush flush = begin(disk);
            flush.force();

            assertThat(flush.end()).isEqualTo(30);

            disk.crash(Crash.POWER);
            assertThat(disk.readAll()).isEqualTo(Disk.expected(0, 30));
        }
    }

    @Test
    void aFileThatCannotBeForcedTakesTheLogOffline() throws IOException {
        try (Disk disk = Disk.small()) {
            disk.appendMany(3);
            disk.faults().failForces(file -> true);
            SharedFlush flush = begin(disk);
            flush.force();

            assertThatThrownBy(flush::end)
                    .isInstanceOfSatisfying(
                            MlogException.class,
                            e -> assertThat(e.code()).isEqualTo(ErrorCode.STORAGE_ERROR));

            assertThat(disk.log.offlineReason()).isPresent();
            assertThat(disk.log.shareFlush()).isNull();
        }
    }

    /** Else it would count what was cut as durable, or what came in its place. */
    @Test
    void noCutBeginsBeforeItHasEnded() throws Exception {
        try (Disk disk = Disk.small()) {
            disk.appendMany(5);
            SharedFlush flush = begin(disk);
            CompletableFuture<Long> cut =
                    CompletableFuture.supplyAsync(() -> disk.log.truncateTo(2));
            assertThat(disk.log.shareFlush()).as("another one meanwhile").isNull();
            disk.store.syncAll();
            assertThat(disk.log.logEndOffset()).isEqualTo(5);

            flush.end();

            assertThat(cut.get(10, TimeUnit.SECONDS)).isEqualTo(2);
            assertThat(disk.log.flushedOffset()).isEqualTo(2);
        }
    }

    @Test
    void whatIsOnDiskAlreadyNeedsNone() throws IOException {
        try (Disk disk = Disk.small()) {
            disk.appendMany(1);
            disk.log.flush();

            SharedFlush nothing = begin(disk);
            assertThat(nothing.needsDisk()).isFalse();
            assertThat(nothing.end()).isEqualTo(1);
            assertThat(disk.log.flush()).isEqualTo(1);
        }
    }

    private static SharedFlush begin(Disk disk) {
        return Objects.requireNonNull(disk.log.shareFlush(), "nothing to flush");
    }
}
