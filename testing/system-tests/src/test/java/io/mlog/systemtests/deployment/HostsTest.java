package io.mlog.systemtests.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.faults.FaultyDisk;
import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Folders;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A disk cannot be released while another mount namespace has a copy of its mount. */
@Timeout(300)
class HostsTest {
    private static final long DISK_BYTES = 64 << 20;

    @TempDir private Path temporary;

    @Test
    void aHostKeepsNoDiskInATemporaryDirectoryMounted() throws Exception {
        assertHostKeepsNoDiskIn(temporary.resolve("a disk"));
    }

    /** The chaos test has its disks there, so that they remain after a failure. */
    @Test
    void aHostKeepsNoDiskInTheBuildDirectoryMounted() throws Exception {
        Path target = Checkout.root().resolve("testing/system-tests/target");
        Path disk = Files.createTempDirectory(target, "disk");
        try {
            assertHostKeepsNoDiskIn(disk);
        } finally {
            Folders.delete(disk);
        }
    }

    private void assertHostKeepsNoDiskIn(Path directory) throws Exception {
        FaultyDisk.requireOrSkip();
        try (FaultyDisk disk = FaultyDisk.mount(directory, DISK_BYTES);
                Hosts hosts = new Hosts(temporary)) {
            assertThat(Files.getFileStore(disk.root())).isNotEqualTo(Files.getFileStore(directory));

            assertThat(hosts.add().shell("findmnt --list --output TARGET"))
                    .doesNotContain(directory.toString());
        }
    }
}
