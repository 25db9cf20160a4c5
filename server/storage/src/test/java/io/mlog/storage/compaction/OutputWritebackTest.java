package io.mlog.storage.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.storage.KeyedDisk;
import io.mlog.storage.segment.LogConfig;
import io.mlog.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutputWritebackTest {
    private final List<Long> pieces = new ArrayList<>();
    private final List<Path> fsyncs = new ArrayList<>();

    @Test
    void aCompactedSegmentIsWrittenBackInPiecesBeforeItsOnlyFsync() throws IOException {
        compactTenMegabytes(true, "a=1", "a=2");

        assertThat(pieces).allMatch(bytes -> bytes <= 2 << 20);
        assertThat(pieces.stream().mapToLong(each -> each).sum()).isGreaterThan(8 << 20);
        assertThat(fsyncs).hasSize(1);
    }

    @Test
    void withoutWritebacksItIsFsyncedInPieces() throws IOException {
        compactTenMegabytes(false, "a=1", "a=2");

        assertThat(fsyncs).hasSize(2);
    }

    @Test
    void aSegmentThatStaysTheSameIsNotWrittenBack() throws IOException {
        compactTenMegabytes(true, "a=1", "b=2");

        assertThat(pieces).isEmpty();
        assertThat(fsyncs).isEmpty();
    }

    private void compactTenMegabytes(boolean supported, String... first) throws IOException {
        try (KeyedDisk keyed = KeyedDisk.with(new LogConfig(16 << 20, 1_000_000, 100, 100_000))) {
            keyed.append(first);
            for (int i = 0; i < 200; i++) {
                keyed.append("key" + i + "=" + "x".repeat(50_000));
            }
            keyed.rollAndFlush();
            keyed.disk.faults().onWriteback((_, _, bytes) -> pieces.add(bytes) && supported);
            keyed.disk.faults().failForces(file -> isOutput(file) && !fsyncs.add(file));

            assertThat(keyed.compact().orElseThrow().end()).isEqualTo(CompactionReport.End.DONE);
        }
    }

    private static boolean isOutput(Path file) {
        return file.toString().endsWith(SegmentFiles.LOG + SegmentFiles.CLEANED);
    }
}
