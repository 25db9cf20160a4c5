package io.mlog.storage.file;

import static java.nio.file.StandardOpenOption.READ;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mlog.storage.file.LinuxCachedRead.Result;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LinuxCachedReadTest {
    private static final int FILE_BYTES = 1 << 16;

    private final byte[] content = new byte[FILE_BYTES];
    private Path path;

    @BeforeEach
    void write(@TempDir Path directory) throws IOException {
        new Random(1).nextBytes(content);
        path = Files.write(directory.resolve("segment"), content);
    }

    /** Fails if a new JDK hides the descriptor, which would only slow down a broker. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void theKernelReadsCachedBytes() throws IOException {
        assumeTrue(Set.of("ext4", "xfs", "btrfs").contains(Files.getFileStore(path).type()));
        try (FileChannel channel = FileChannel.open(path, READ)) {
            assertThat(LinuxCachedRead.read(channel, ByteBuffer.allocateDirect(100), 7))
                    .isEqualTo(Result.READ);
        }
    }

    /** A heap buffer selects the fallback for other systems. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void cachedBytesFillTheTarget(boolean direct) throws IOException {
        ByteBuffer target = buffer(direct, 6000).position(1000);
        try (StoreFile file = new RealFileStore().open(path, FileStore.Open.READ)) {
            assertThat(file.readCached(target, 123)).isTrue();
        }
        assertThat(target.hasRemaining()).isFalse();
        assertThat(target.position(1000)).isEqualTo(ByteBuffer.wrap(content, 123, 5000));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReadBeyondTheEndFailsAndKeepsTheFileSize(boolean direct) throws IOException {
        try (StoreFile file = new RealFileStore().open(path, FileStore.Open.WRITE)) {
            assertThat(file.readCached(buffer(direct, 100), FILE_BYTES - 50)).isFalse();
            assertThat(file.size()).isEqualTo(FILE_BYTES);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void bytesThatBypassedThePageCacheAreNotRead(boolean direct) throws IOException {
        int attempts = 20;
        int read = 0;
        for (int i = 0; i < attempts; i++) {
            try (FileChannel channel = DirectIo.openIfSupported(path)) {
                channel.write(DirectIo.allocate(FILE_BYTES), 0);
            }
            try (StoreFile file = new RealFileStore().open(path, FileStore.Open.READ)) {
                assumeFalse(file.isInMemory(0, FILE_BYTES), "the file system has no direct I/O");
                read += file.readCached(buffer(direct, FILE_BYTES), 0) ? 1 : 0;
            }
        }
        // Newer kernels start a readahead, which can finish while this thread is preempted.
        assertThat(read).isLessThan(attempts);
    }

    @Test
    void aClosedChannelReadsNoOtherFile() throws IOException {
        FileChannel closed = FileChannel.open(path, READ);
        closed.close();
        try (FileChannel successor = FileChannel.open(path, READ)) {
            assertThat(successor.size()).isEqualTo(FILE_BYTES);
            assertThat(LinuxCachedRead.read(closed, ByteBuffer.allocateDirect(100), 0))
                    .isNotEqualTo(Result.READ);
        }
    }

    private static ByteBuffer buffer(boolean direct, int bytes) {
        return direct ? ByteBuffer.allocateDirect(bytes) : ByteBuffer.allocate(bytes);
    }
}
