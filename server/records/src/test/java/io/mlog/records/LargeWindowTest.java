package io.mlog.records;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.ZstdOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LargeWindowTest implements Room {
    private long offHeapBytes;

    @ParameterizedTest
    @CsvSource({"21, 20, 0", "24, 20, 8", "27, 20, 12", "27, 1, 0"})
    void theFilledPartOfALargeZstdWindowCountsOutsideTheHeap(
            int windowLog, int contentMiB, int countedMiB) throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (ZstdOutputStream zstd = new ZstdOutputStream(compressed).setWindowLog(windowLog)) {
            zstd.write(new byte[(contentMiB << 20) + 1]);
        }

        try (RecordBytes bytes =
                RecordBytes.of(
                        Batches.raw(Codec.ZSTD, 1, compressed.toByteArray()), 0, 1 << 28, this)) {
            bytes.skip((contentMiB << 20) + 1);
            assertThat(offHeapBytes >> 20).isEqualTo(countedMiB);
        }
        assertThat(offHeapBytes).isZero();
    }

    @Override
    public void takeOffHeap(long bytes, long heldBytes) {
        offHeapBytes += bytes;
    }

    @Override
    public void giveBackOffHeap(long bytes) {
        offHeapBytes -= bytes;
    }

    @Override
    public void take(long bytes) {}

    @Override
    public void giveBack(long bytes) {}

    @Override
    public void giveBackAll() {}
}
