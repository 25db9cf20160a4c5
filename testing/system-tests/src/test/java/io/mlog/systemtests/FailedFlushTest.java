package io.mlog.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.storage.file.WholeDisk;
import io.mlog.systemtests.faults.FaultyDisk;
import io.mlog.systemtests.faults.FaultyDisk.Manner;
import io.mlog.systemtests.faults.FileSystem;
import io.mlog.systemtests.harness.BrokerProcess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After a failed flush btrfs becomes read-only, and {@code syncfs} returns 0 for lost data. */
class FailedFlushTest {
    private static final long DISK_BYTES = 512L << 20;

    @TempDir private Path folder;

    @BeforeEach
    void requireBtrfs() throws IOException {
        FaultyDisk.requireOrSkip();
        FileSystem.BTRFS.requireOrSkip();
    }

    @Test
    void aSyncFailsForDataThatWasWrittenBeforeTheFileSystemBecameReadOnly() throws Exception {
        try (FaultyDisk disk = FaultyDisk.mountAs(folder, DISK_BYTES, FileSystem.BTRFS);
                WholeDisk whole = WholeDisk.of(disk.root());
                FileChannel first =
                        FileChannel.open(
                                disk.root().resolve("first"),
                                StandardOpenOption.CREATE,
                                StandardOpenOption.WRITE)) {
            Files.writeString(disk.root().resolve("second"), "not durable");
            first.write(ByteBuffer.allocate(100));
            disk.behave(Manner.PROMPT, Manner.FAILING);
            assertThatThrownBy(() -> first.force(false)).isInstanceOf(IOException.class);
            disk.heal();

            assertThatThrownBy(whole::sync).isInstanceOf(IOException.class);
            assertThatThrownBy(whole::sync).hasMessageContaining("read-only");
        }
    }

    @Test
    void aBrokerOnBtrfsFsyncsEachPartitionWhateverItsSetting() throws Exception {
        try (FaultyDisk disk = FaultyDisk.mountAs(folder, DISK_BYTES, FileSystem.BTRFS);
                BrokerProcess broker = BrokerProcess.in(disk.dataDir())) {
            broker.flag("--flush-method", "filesystem").start();

            assertThat(broker.process().output()).contains("flush-method=filesystem is ignored");
        }
    }
}
