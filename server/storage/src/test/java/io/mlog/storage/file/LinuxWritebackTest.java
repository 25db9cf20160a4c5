package io.mlog.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class LinuxWritebackTest {
    @TempDir Path directory;

    @Test
    void aWritebackStartsAndItsFailuresAreNotThrown() throws IOException {
        Path path = directory.resolve("segment");
        try (StoreFile file = new RealFileStore().open(path, FileStore.Open.CREATE)) {
            file.write(ByteBuffer.allocate(20_000), 0);

            assertThat(file.startWriteback(0, 16_384)).isTrue();
            assertThat(file.startWriteback(-1, 16_384)).as("an invalid range").isFalse();
            Files.delete(path);
            assertThat(file.startWriteback(0, 16_384)).as("a deleted file").isFalse();
        }
    }
}
