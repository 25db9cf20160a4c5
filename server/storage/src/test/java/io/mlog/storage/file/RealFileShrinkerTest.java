package io.mlog.storage.file;

import static io.mlog.storage.file.RealFileShrinker.STEP_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(OS.WINDOWS)
class RealFileShrinkerTest {
    private static final long SIZE = 3 * STEP_BYTES + 1;

    private final FileStore store = new FileCache(new RealFileStore(), 2, Runnable::run);

    @TempDir Path folder;

    @Test
    void aLargeFileLosesItsNameAndShrinksToOneStep() throws IOException {
        Path path = folder.resolve("segment");
        try (StoreFile observed = large(path)) {
            store.deleteGradually(path);

            assertThat(path).doesNotExist();
            assertThat(observed.size()).isEqualTo(STEP_BYTES);
        }
    }

    @Test
    void dataThatHasAnotherNameStaysWhole() throws IOException {
        Path backup = folder.resolve("backup");
        large(backup).close();

        store.deleteGradually(Files.createLink(folder.resolve("hard"), backup));
        store.deleteGradually(Files.createSymbolicLink(folder.resolve("soft"), backup));
        store.deleteGradually(folder.resolve("missing"));

        assertThat(store.list(folder)).containsExactly(backup);
        assertThat(Files.size(backup)).isEqualTo(SIZE);
    }

    @Test
    void stepsAreLimitedToABurstAndThenToARate() {
        RealFileShrinker shrinker = new RealFileShrinker();

        assertThat(IntStream.range(0, 1000).filter(_ -> shrinker.mayStep(0))).hasSize(150);
        assertThat(IntStream.range(0, 1000).filter(_ -> shrinker.mayStep(1000))).hasSize(50);
    }

    private StoreFile large(Path path) throws IOException {
        StoreFile file = store.open(path, FileStore.Open.CREATE);
        file.write(ByteBuffer.allocate(1), SIZE - 1);
        return file;
    }
}
