package io.mlog.storage.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WholeDiskTest {
    @TempDir Path folder;

    @Test
    void theFileSystemOfADirectoryIsSynced() throws IOException {
        Files.writeString(folder.resolve("file"), "text");
        try (WholeDisk disk = WholeDisk.of(folder)) {
            assertThatCode(disk::sync).doesNotThrowAnyException();
            assertThatCode(disk::close).doesNotThrowAnyException();
        }
    }

    @Test
    void aDirectoryThatIsNotThereIsNamed() {
        assertThatThrownBy(() -> WholeDisk.of(folder.resolve("missing")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("missing");
    }

    /** What is in memory only, or says that all is well when it is not. */
    @Test
    void fileSystemsThatDoNotKeepThePromiseAreNotTrusted() {
        assertThat(WholeDisk.whyNot(Path.of("/proc"))).isPresent();
        assertThat(WholeDisk.whyNot(Path.of("/dev/shm"))).isPresent();
    }

    @ParameterizedTest
    @CsvSource({
        "5.7.19, false",
        "5.8.0-1-generic, true",
        "6.18.44, true",
        "4.19.0, false",
        "5.15.0-azure, true",
        "unknown, false"
    })
    void failedWritesAreReportedFromLinux58On(String version, boolean reported) {
        assertThat(LinuxFileSystem.isAtLeast(version, 5, 8)).isEqualTo(reported);
    }

    @ParameterizedTest
    @CsvSource({
        "5.15.0-azure, ext4, true",
        "5.16.20, xfs, true",
        "5.17.0, ext4, false",
        "6.1.0, xfs, false",
        "6.18.44, btrfs, true"
    })
    void failuresAreMissedOnBtrfsAndBeforeLinux517(String version, String type, boolean missed) {
        assertThat(LinuxFileSystem.whyFailuresAreMissed(version, type).isPresent())
                .isEqualTo(missed);
    }

    @Test
    void devicesAreNumberedAsTheSystemDoes() {
        assertThat(LinuxFileSystem.major(65024)).isEqualTo(254);
        assertThat(LinuxFileSystem.minor(65024)).isZero();
        assertThat(LinuxFileSystem.minor((0x123L << 20) | (8 << 8) | 0x45)).isEqualTo(0x12345);
    }
}
