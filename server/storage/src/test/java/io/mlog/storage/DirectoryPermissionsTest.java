package io.mlog.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.RealFileStore;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Other local users have no access to a data directory, and its group keeps its permissions. */
final class DirectoryPermissionsTest {
    private final FileStore files = new RealFileStore();

    @TempDir Path root;

    @Test
    void newFilesHaveTheUmasksPermissionsOnlyForTheOwnerAndTheGroup() throws IOException {
        int ofDirectory = mode(Files.createDirectory(root.resolve("directory"))) & ~07;
        int ofFile = mode(Files.createFile(root.resolve("file"))) & ~07;
        Path data = root.resolve("parent/data");

        open(data);

        try (Stream<Path> paths = Files.walk(root.resolve("parent"))) {
            assertThat(paths)
                    .contains(data.resolve("identity"), data.resolve(".lock"))
                    .allSatisfy(path ->
                            assertThat(mode(path))
                                    .as("%s", path)
                                    .isEqualTo(Files.isDirectory(path) ? ofDirectory : ofFile));
        }
    }

    @ParameterizedTest
    @CsvSource({"755, 750", "2775, 2770", "701, 700"})
    void anExistingDirectoryLosesOnlyThePermissionsOfOthers(String before, String after)
            throws IOException {
        open(root);
        Files.createDirectory(root.resolve("lost+found"));
        Files.createDirectory(root.resolve("orders-0.unknown.1"));
        chmod(root, before);

        open(root);

        assertThat(Integer.toOctalString(mode(root))).isEqualTo(after);
    }

    @ParameterizedTest
    @CsvSource({"755, www", "1777, .socket"})
    void aSharedDirectoryStaysOpenAndOnlyTheBrokersEntriesAreClosed(String mode, String foreign)
            throws IOException {
        open(root);
        List<String> own = List.of("orders-0.unknown.1", "journal.corrupt.1", "remote-cache");
        for (String name : own) {
            chmod(Files.createDirectory(root.resolve(name)), "755");
        }
        chmod(Files.createDirectory(root.resolve(foreign)), "755");
        chmod(root, mode);

        open(root);

        assertThat(Integer.toOctalString(mode(root))).isEqualTo(mode);
        assertThat(mode(root.resolve(foreign))).isEqualTo(0755);
        assertThat(own).allSatisfy(name -> assertThat(mode(root.resolve(name))).isEqualTo(0750));
    }

    @Test
    void aFileSystemWithoutModesWorks() throws IOException {
        URI zip = URI.create("jar:" + root.resolve("files.zip").toUri());
        try (FileSystem plain = FileSystems.newFileSystem(zip, Map.of("create", "true"))) {
            Path directory = plain.getPath("/data");

            files.createDirectories(directory);
            files.restrictAccess(directory, _ -> true);
            files.open(directory.resolve("file"), FileStore.Open.CREATE).close();

            assertThat(directory.resolve("file")).exists();
        }
    }

    private void open(Path directory) throws IOException {
        DataDirectory.open(files, directory, 0, Clock.systemUTC(), new Random(1)).close();
    }

    private static void chmod(Path path, String octal) throws IOException {
        Files.setAttribute(path, "unix:mode", Integer.parseInt(octal, 8));
    }

    private static int mode(Path path) throws IOException {
        return (Integer) Files.getAttribute(path, "unix:mode") & 07777;
    }
}
