package io.mlog.storage.file;

import static io.mlog.storage.file.RealFileShrinker.STEP_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(OS.WINDOWS)
class RealFileShrinkerTest {
    private static final long SIZE = 3 * STEP_BYTES + 1;

    private final FileStore store = new RealFileStore();
    private final List<Runnable> background = new ArrayList<>();
    private final RealFileShrinker shrinker = shrinker(Long.MIN_VALUE);

    @TempDir Path directory;

    @Test
    void aLargeFileLosesItsNameAtOnceAndShrinksInTheBackground() throws IOException {
        Path path = directory.resolve("segment");
        try (StoreFile observed = large(path)) {
            shrinker.delete(store, path);
            assertThat(path).doesNotExist();
            assertThat(observed.size()).isEqualTo(SIZE);

            background.forEach(Runnable::run);

            assertThat(observed.size()).isEqualTo(STEP_BYTES);
        }
    }

    @Test
    void dataThatHasAnotherNameStaysWhole() throws IOException {
        Path backup = directory.resolve("backup");
        large(backup).close();

        shrinker.delete(store, Files.createLink(directory.resolve("hard"), backup));
        shrinker.delete(store, Files.createSymbolicLink(directory.resolve("soft"), backup));
        shrinker.delete(store, directory.resolve("missing"));
        background.forEach(Runnable::run);

        assertThat(store.list(directory)).containsExactly(backup);
        assertThat(Files.size(backup)).isEqualTo(SIZE);
    }

    @Test
    void oneThreadServesALimitedNumberOfFiles() throws IOException {
        Path path = directory.resolve("segment");
        for (int i = 0; i < RealFileShrinker.MAX_FILES; i++) {
            large(path).close();
            shrinker.delete(store, path);
        }
        try (StoreFile oneTooMany = large(path)) {
            shrinker.delete(store, path);

            assertThat(background).hasSize(1);
            background.forEach(Runnable::run);
            assertThat(oneTooMany.size()).isEqualTo(SIZE);
        }
    }

    @Test
    void noFileWaitsOnADiskThatIsNearlyFull() throws IOException {
        Path path = directory.resolve("segment");
        large(path).close();

        shrinker(Long.MAX_VALUE).delete(store, path);

        assertThat(path).doesNotExist();
        assertThat(background).isEmpty();
    }

    @Test
    void aSegmentThatIsStillReadDoesNotShrinkWithItsDirectory() throws IOException {
        FileStore cache = new FileCache(new RealFileStore(shrinker), 2, Runnable::run);
        Path log = Files.createDirectory(directory.resolve("orders-0"));
        large(log.resolve("1.log")).close();
        try (StoreFile unused = large(log.resolve("0.log"));
                StoreFile read = cache.openCached(log.resolve("1.log"), FileStore.Open.READ)) {
            cache.deleteLogDirectory(log);
            background.forEach(Runnable::run);

            assertThat(log).doesNotExist();
            assertThat(unused.size()).isEqualTo(STEP_BYTES);
            assertThat(read.size()).isEqualTo(SIZE);
        }
    }

    private RealFileShrinker shrinker(long minFreeBytes) {
        RealFileShrinker created = new RealFileShrinker(minFreeBytes);
        created.runOn(background::add);
        return created;
    }

    private StoreFile large(Path path) throws IOException {
        StoreFile file = store.open(path, FileStore.Open.CREATE);
        file.write(ByteBuffer.allocate(1), SIZE - 1);
        return file;
    }
}
