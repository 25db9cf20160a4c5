package io.mlog.storage.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.storage.memory.MemoryFileStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DirectoryFsyncTest {
    private static final Path ROOT = Path.of("/store");
    private static final long KIB = 1024;

    private final MemoryFileStore files = new MemoryFileStore(() -> 0);

    @Test
    void anObjectOnTheDiskOfTheLogsIsFsyncedInSmallSteps() throws IOException {
        assertThat(sizesAtFsync(true, 1300 * KIB))
                .containsExactly(512 * KIB, 1024 * KIB, 1300 * KIB);
    }

    @Test
    void anObjectOnAnotherDiskIsFsyncedOnce() throws IOException {
        assertThat(sizesAtFsync(false, 1300 * KIB)).containsExactly(1300 * KIB);
    }

    /** Stores an object, checks its content, and returns the bytes written before each fsync. */
    private List<Long> sizesAtFsync(boolean onLogDisk, long size) throws IOException {
        byte[] content = new byte[(int) size];
        new Random(1).nextBytes(content);
        files.createDirectories(ROOT);
        List<Long> sizes = new ArrayList<>();
        files.faults()
                .failForces(path -> {
                    if (!path.equals(ROOT)) {
                        sizes.add(files.usedBytes());
                    }
                    return false;
                });
        try (ObjectStore store = new DirectoryObjectStore(files, ROOT, onLogDisk)) {
            store.put("object", ObjectStore.Content.of(ByteBuffer.wrap(content)));
            try (var stored = Channels.newInputStream(store.get("object", 0, -1))) {
                assertThat(stored.readAllBytes()).isEqualTo(content);
            }
        }
        return sizes;
    }
}
