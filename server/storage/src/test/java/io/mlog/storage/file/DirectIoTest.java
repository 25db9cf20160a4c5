package io.mlog.storage.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectIoTest {
    private static final int BLOCK = FileStore.BLOCK_BYTES;

    private final FileStore store = new RealFileStore();

    @TempDir Path folder;

    @Test
    void anOrdinaryReadSeesTheWrittenBlocks() throws IOException {
        Path file = Files.write(folder.resolve("blocks"), new byte[BLOCK]);
        byte[] wanted = new byte[3 * BLOCK];
        new Random(1).nextBytes(wanted);
        ByteBuffer buffer = store.allocateBlocks(2 * BLOCK);

        try (StoreFile blocks = store.open(file, FileStore.Open.WRITE_BLOCKS)) {
            blocks.write(buffer.put(wanted, BLOCK, 2 * BLOCK).flip(), BLOCK);
            blocks.write(buffer.clear().put(wanted, 0, BLOCK).flip(), 0);
            blocks.force();
        }

        assertThat(file).hasBinaryContent(wanted);
    }

    @Test
    void aFileSystemThatRejectsDirectIoGetsOrdinaryWrites() throws IOException {
        Path file = Files.write(folder.resolve("blocks"), new byte[BLOCK]);
        byte[] wanted = new byte[BLOCK];
        new Random(1).nextBytes(wanted);

        try (FileChannel channel = DirectIo.openIfSupported(file, new OpenOption() {})) {
            channel.write(store.allocateBlocks(BLOCK).put(wanted).flip(), 0);
        }

        assertThat(file).hasBinaryContent(wanted);
    }

    @Test
    void aMissingFileIsReportedAsMissing() {
        assertThatThrownBy(() -> store.open(folder.resolve("missing"), FileStore.Open.WRITE_BLOCKS))
                .isInstanceOf(NoSuchFileException.class);
    }
}
