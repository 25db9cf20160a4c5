package io.mlog.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.storage.file.WholeDisk;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A start where one sync makes durable what the recovery of all logs has left. */
class LogOpenerTest {
    private static final class Whole implements WholeDisk {
        private final Disk disk;
        private long unwrittenBytes;
        private boolean fails;
        private int syncs;

        Whole(Disk disk) {
            this.disk = disk;
        }

        @Override
        public void sync() throws IOException {
            syncs++;
            if (fails) {
                throw new IOException("somebody's write has failed");
            }
            disk.store.syncAll();
        }

        @Override
        public long unwrittenBytes() {
            return unwrittenBytes;
        }

        @Override
        public void close() {}
    }

    /** How often logs are forced one by one while the process dies and starts again. */
    private static int forcedLogs(Disk disk) throws IOException {
        AtomicInteger forced = new AtomicInteger();
        disk.faults()
                .failForces(file -> {
                    forced.addAndGet(file.toString().endsWith(".log") ? 1 : 0);
                    return false;
                });
        disk.crash(Crash.PROCESS);
        disk.faults().failForces(file -> false);
        return forced.get();
    }

    @Test
    void oneSyncMakesTheRecoveryOfLogsDurable() throws IOException {
        try (Disk disk = Disk.small()) {
            Whole whole = new Whole(disk);
            disk.whole = whole;
            disk.appendMany(30); // several segments, none of them forced

            assertThat(forcedLogs(disk)).isZero();

            assertThat(whole.syncs).isEqualTo(1);
            assertThat(disk.log.flushedOffset()).isEqualTo(30);
            disk.crash(Crash.POWER);
            assertThat(disk.readAll()).isEqualTo(Disk.expected(0, 30));
        }
    }

    @Test
    void aLogOnAnotherDiskIsForcedByItself() throws IOException {
        try (Disk disk = Disk.small()) {
            disk.whole = new Whole(disk);
            disk.faults().placeElsewhere(Disk.LOG_DIR::equals);
            disk.appendMany(30);

            assertThat(forcedLogs(disk)).isPositive();
        }
    }

    @Test
    void afterASyncThatFailedEachLogIsForced() throws IOException {
        try (Disk disk = Disk.small()) {
            Whole whole = new Whole(disk);
            disk.whole = whole;
            whole.fails = true;
            disk.appendMany(30);

            assertThat(forcedLogs(disk)).isPositive();

            disk.crash(Crash.POWER);
            assertThat(disk.readAll()).isEqualTo(Disk.expected(0, 30));
        }
    }

    @Test
    void aLogThatIsNotDurableThenEitherIsNotOpened() throws IOException {
        try (Disk disk = Disk.small()) {
            Whole whole = new Whole(disk);
            disk.whole = whole;
            whole.fails = true;
            disk.appendMany(3);
            disk.log.flush();
            disk.checkpoint();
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

    @Test
    void aSyncThatWouldWriteMuchOfOthersIsNotWaitedFor() throws IOException {
        try (Disk disk = Disk.small()) {
            Whole whole = new Whole(disk);
            disk.whole = whole;
            whole.unwrittenBytes = 1L << 30;
            disk.appendMany(30);

            assertThat(forcedLogs(disk)).isPositive();

            assertThat(whole.syncs).isZero();
        }
    }
}
