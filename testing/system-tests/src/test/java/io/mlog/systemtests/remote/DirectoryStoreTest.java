package io.mlog.systemtests.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.config.BrokerConfig;
import io.mlog.storage.file.RealFileStore;
import io.mlog.storage.remote.ObjectStore;
import io.mlog.tiering.feature.ObjectStores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DirectoryStoreTest extends ObjectStoreContract {
    private final Path directory;

    DirectoryStoreTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Override
    ObjectStore open(String prefix) throws IOException {
        // The locale of the tests may not allow other file names.
        Path root = Files.createDirectories(directory.resolve(prefix.replace('é', 'e')));
        return ObjectStores.open(
                BrokerConfig.ofFlags("--remote-store", "file://" + root).settings(),
                new RealFileStore());
    }

    @Override
    int pageSize() {
        return 10_000;
    }

    @Override
    void createAll(String prefix, List<String> keys) throws IOException {
        for (String key : keys) {
            Path file = directory.resolve(prefix).resolve(key);
            Files.createDirectories(file.resolveSibling("."));
            Files.createFile(file);
        }
    }

    @Test
    void missingRootIsAnErrorAndNotAnEmptyStore() throws IOException {
        try (ObjectStore store = open("unmounted")) {
            Files.delete(directory.resolve("unmounted"));

            assertThatThrownBy(() -> store.put("a/key", content(new byte[1])))
                    .hasMessageContaining("does not exist: create or mount it");
            assertThatThrownBy(() -> store.list("", "")).hasMessageContaining("does not exist");
            assertThatThrownBy(() -> store.get("key", 0, -1))
                    .isNotInstanceOf(NoSuchFileException.class);
            assertThat(directory).isEmptyDirectory();
        }
    }

    @Test
    void deletingTheLastObjectRemovesItsDirectoriesButNotTheRoot() throws IOException {
        try (ObjectStore store = open("root")) {
            store.put("a/b/key", content(new byte[1]));
            store.delete("a/b/key");

            assertThat(directory.resolve("root")).isEmptyDirectory();
        }
    }

    @Test
    void keyCannotLeaveTheRoot() throws IOException {
        Path outside = Files.createFile(directory.resolve("outside"));
        try (ObjectStore store = open("root")) {
            assertThatThrownBy(() -> store.delete("../outside")).hasMessageContaining("is outside");
            assertThat(outside).exists();
        }
    }
}
