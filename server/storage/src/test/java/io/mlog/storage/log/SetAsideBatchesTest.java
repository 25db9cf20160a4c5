package io.mlog.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.records.BatchHeader;
import io.mlog.storage.Batches;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import io.mlog.storage.memory.MemoryFileStore;
import io.mlog.storage.segment.IntactBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A saved file has a corrupt batch with offsets 10 and 11, and ends with offset 12. */
class SetAsideBatchesTest {
    private static final Path FILE = Path.of("/saved.log");

    private final ByteBuffer first = batch(10, "a", "b");
    private final ByteBuffer last = batch(12, "c");

    private static ByteBuffer batch(long baseOffset, String... values) {
        ByteBuffer batch = Batches.batch(0, values);
        BatchHeader.assign(batch, 0, baseOffset, 0);
        return batch;
    }

    private List<Long> endOffsetsAfterFlipping(int... positions) throws IOException {
        MemoryFileStore store = new MemoryFileStore(() -> 0);
        try (StoreFile file = store.open(FILE, FileStore.Open.CREATE)) {
            file.write(first.duplicate(), 0);
            file.write(last.duplicate(), first.limit());
            for (int position : positions) {
                store.flipBit(FILE, position, 0);
            }
            return IntactBatches.ofSetAside(file, 10).runs().stream()
                    .map(run -> run.to().offset())
                    .toList();
        }
    }

    @Test
    void theLastBatchIsFoundWhereverThePreviousOneIsCorrupt() throws IOException {
        for (int position = 0; position < first.limit(); position++) {
            assertThat(endOffsetsAfterFlipping(position)).as("byte %d", position).endsWith(13L);
        }
    }

    @Test
    void theLastBatchIsIgnoredIfItsOwnOffsetIsCorruptToo() throws IOException {
        int lowestByteOfBaseOffset = first.limit() + Long.BYTES - 1;

        assertThat(endOffsetsAfterFlipping(first.limit() - 1, lowestByteOfBaseOffset)).isEmpty();
    }
}
