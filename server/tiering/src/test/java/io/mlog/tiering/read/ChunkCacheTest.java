package io.mlog.tiering.read;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.ManualTimer;
import io.mlog.model.TopicId;
import io.mlog.model.TopicIdPartition;
import io.mlog.storage.file.FileCache;
import io.mlog.storage.memory.MemoryFileStore;
import io.mlog.storage.remote.Footer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChunkCacheTest {
    private static final TopicIdPartition PARTITION = new TopicIdPartition(new TopicId(1, 2), 0);
    private static final byte[] BYTES = {1, 2, 3};
    private static final long ROOM = 1 << 20;

    private final ManualTimer timer = new ManualTimer();
    private final FileCache files =
            new FileCache(new MemoryFileStore(timer::nowMs), 100, Runnable::run);
    private final ChunkCache cache =
            new ChunkCache(
                    new ChunkCache.Disk(files, Path.of("/cache"), ROOM, () -> ROOM),
                    () -> ROOM,
                    timer);

    @Test
    void anIdleChunkStaysReadableWithoutKeepingADescriptor() throws IOException {
        Footer.Chunk chunk = new Footer.Chunk(0, 1, 0, BYTES.length, 0, 0);
        cache.fill(
                requireNonNull(cache.reserve(PARTITION, 0, chunk, List.of(), false)),
                file -> file.accept(0, ByteBuffer.wrap(BYTES)));
        assertThat(descriptorsAfter(1_000)).isOne();
        assertThat(descriptorsAfter(60_000)).isZero();

        ChunkCache.Entry entry = requireNonNull(cache.pin(PARTITION, 0));
        ByteBuffer read = ByteBuffer.allocate(BYTES.length);
        requireNonNull(entry.content()).file().read(read, 0);
        assertThat(read.array()).isEqualTo(BYTES);
        assertThat(descriptorsAfter(60_000)).isOne();

        cache.unpin(entry);
        assertThat(descriptorsAfter(60_000)).isZero();
    }

    private int descriptorsAfter(long ms) {
        timer.pass(ms);
        cache.shrink();
        return files.stats().open();
    }
}
