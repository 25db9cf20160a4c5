package io.mlog.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The metadata has credentials. */
class FileModesTest {
    @TempDir Path directory;

    @Test
    void onlyTheOwnerReadsWhatIsWrittenAndWhatAnEarlierBuildLeft() throws Exception {
        try (Node node = Node.start(Node.settings(directory, 2))) {
            node.found().createTopic("t");
        }
        List<Path> written;
        try (Stream<Path> paths = Files.walk(directory)) {
            written = paths.toList();
        }
        assertThat(written)
                .anyMatch(path -> path.toString().contains("snapshot"))
                .allSatisfy(FileModesTest::assertPrivate);

        for (Path path : written) {
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        try (Node _ = Node.start(Node.settings(directory))) {
            assertPrivate(directory);
            assertThat(written)
                    .filteredOn(path -> path.toString().contains("snapshot"))
                    .allSatisfy(FileModesTest::assertPrivate);
        }
    }

    private static void assertPrivate(Path path) throws IOException {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                .as("%s", path)
                .isEqualTo(Files.isDirectory(path) ? "rwx------" : "rw-------");
    }
}
